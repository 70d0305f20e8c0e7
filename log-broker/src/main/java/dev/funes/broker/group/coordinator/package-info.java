/**
 * Consumer group membership and partition assignment. {@link
 * dev.funes.broker.group.coordinator.GroupCoordinator} holds the transient state (streams and
 * timers) for the Raft groups that this node leads. The durable state of a group is a {@link
 * dev.funes.group.GroupRecord}; pure functions compute each new record from the previous one.
 */
@NullMarked
package dev.funes.broker.group.coordinator;

import org.jspecify.annotations.NullMarked;
