/** Counts the requests of clients, for every protocol. */
@NullMarked
package dev.funes.broker.traffic;

import org.jspecify.annotations.NullMarked;
