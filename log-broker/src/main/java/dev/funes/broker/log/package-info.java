/**
 * Appends and fetches. {@link dev.funes.broker.log.RoutingAppender} validates a batch and passes it
 * to the local replica or forwards it to the leader. A fetch reads local partitions directly and
 * forwards the rest. A poll ({@link dev.funes.broker.log.LongPoll}) has a single response, and
 * reads only partitions that this node leads.
 */
@NullMarked
package dev.funes.broker.log;

import org.jspecify.annotations.NullMarked;
