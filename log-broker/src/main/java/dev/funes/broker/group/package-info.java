/**
 * Consumer groups and their committed offsets: member streams, commits, resets, history and
 * bookmarks. Requests run on the leader of the Raft group that stores the consumer group.
 */
@NullMarked
package dev.funes.broker.group;

import org.jspecify.annotations.NullMarked;
