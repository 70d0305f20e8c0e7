/** Produce, Fetch, ListOffsets and DescribeProducers. */
@NullMarked
package dev.funes.kafka.log;

import org.jspecify.annotations.NullMarked;
