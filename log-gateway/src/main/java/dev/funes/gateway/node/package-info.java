/** Assembles the gateway of a node, and the state of each of its clients. */
@NullMarked
package dev.funes.gateway.node;

import org.jspecify.annotations.NullMarked;
