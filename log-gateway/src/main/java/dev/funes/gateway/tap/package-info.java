/** Exclusive queues in the memory of one node, fed through the node's inbox topic. */
@NullMarked
package dev.funes.gateway.tap;

import org.jspecify.annotations.NullMarked;
