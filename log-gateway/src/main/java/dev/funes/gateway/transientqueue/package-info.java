/** Exclusive queues in the memory of one node, fed through the node's inbox topic. */
@NullMarked
package dev.funes.gateway.transientqueue;

import org.jspecify.annotations.NullMarked;
