/**
 * The configurable limits of replication, consumer groups and scrubbing. The subpackages implement
 * the replicated state of a node on top of Raft; {@code dev.funes.replication.node} is their entry
 * point.
 */
@NullMarked
package dev.funes.replication;

import org.jspecify.annotations.NullMarked;
