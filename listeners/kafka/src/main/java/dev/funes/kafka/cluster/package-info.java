/** Discovery: which nodes there are, and which of them leads a partition or coordinates a group. */
@NullMarked
package dev.funes.kafka.cluster;

import org.jspecify.annotations.NullMarked;
