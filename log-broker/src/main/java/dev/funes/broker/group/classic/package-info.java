/**
 * The coordinator of groups that use Kafka's classic protocol. {@code ClassicGroup} is the state
 * machine of one group and does no I/O. {@code StoringGroup} replicates its record and holds back
 * responses until then. {@code ClassicCoordinator} runs the groups of the Raft groups that this
 * node leads.
 */
@NullMarked
package dev.funes.broker.group.classic;

import org.jspecify.annotations.NullMarked;
