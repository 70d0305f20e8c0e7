package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * A summary of a consumer group, as returned by {@link Admin#listGroups}.
 *
 * @param name the group's name
 * @param state the group's current state
 * @param memberCount the number of members
 * @param offsetCount the number of partitions with a committed offset
 * @param classic the protocol of a classic Kafka group; null for a native group
 */
public record GroupInfo(
    String name,
    GroupState state,
    int memberCount,
    int offsetCount,
    @Nullable ClassicProtocol classic) {
  /** Summarizes a group of either kind. */
  public GroupInfo(
      String name,
      GroupState state,
      int memberCount,
      int offsetCount,
      @Nullable ClassicProtocol classic) {
    this.name = name;
    this.state = state;
    this.memberCount = memberCount;
    this.offsetCount = offsetCount;
    this.classic = classic;
  }

  /** Summarizes a native group. */
  public GroupInfo(String name, GroupState state, int memberCount, int offsetCount) {
    this(name, state, memberCount, offsetCount, null);
  }
}
