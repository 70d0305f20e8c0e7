/** Tracks the client connections of a node, and lists and closes those of the cluster. */
@NullMarked
package dev.funes.broker.connection;

import org.jspecify.annotations.NullMarked;
