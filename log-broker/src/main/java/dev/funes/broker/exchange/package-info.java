/** The names and catalog entries of exchanges and bindings, and the operations that show them. */
@NullMarked
package dev.funes.broker.exchange;

import org.jspecify.annotations.NullMarked;
