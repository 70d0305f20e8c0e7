package dev.funes.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state, members and progress of a consumer group.
 *
 * @param name the group's name
 * @param state the group's current state
 * @param generation a counter that increases with every change of the assignment
 * @param paused true if delivery is paused
 * @param coordinator the node that manages the group's membership, or null if unknown
 * @param assignor the assignment strategy of a native group
 * @param members the members, in the order in which they joined
 * @param partitions every partition that is subscribed to or has a committed offset, sorted by
 *     topic and partition
 * @param classic the protocol of a classic Kafka group, or null for a native group
 */
public record GroupDescription(
    String name,
    GroupState state,
    long generation,
    boolean paused,
    @Nullable NodeAddress coordinator,
    Assignor assignor,
    List<GroupMember> members,
    List<GroupPartition> partitions,
    @Nullable ClassicProtocol classic) {
  /** Copies the lists. */
  public GroupDescription(
      String name,
      GroupState state,
      long generation,
      boolean paused,
      @Nullable NodeAddress coordinator,
      Assignor assignor,
      List<GroupMember> members,
      List<GroupPartition> partitions,
      @Nullable ClassicProtocol classic) {
    this.name = name;
    this.state = state;
    this.generation = generation;
    this.paused = paused;
    this.coordinator = coordinator;
    this.assignor = assignor;
    this.members = List.copyOf(members);
    this.partitions = List.copyOf(partitions);
    this.classic = classic;
  }
}
