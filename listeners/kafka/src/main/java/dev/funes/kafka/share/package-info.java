/** Share groups (KIP-932), which consume the broker's work queues. */
@NullMarked
package dev.funes.kafka.share;

import org.jspecify.annotations.NullMarked;
