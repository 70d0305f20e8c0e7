/** Assembles the broker of a node and starts its listeners and background tasks. */
@NullMarked
package dev.funes.broker.node;

import org.jspecify.annotations.NullMarked;
