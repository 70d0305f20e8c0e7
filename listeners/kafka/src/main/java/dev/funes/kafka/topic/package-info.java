/** Administration of topics, partitions and their configurations. */
@NullMarked
package dev.funes.kafka.topic;

import org.jspecify.annotations.NullMarked;
