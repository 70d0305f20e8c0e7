package dev.funes.client;

import org.jspecify.annotations.Nullable;

/** A consumer group, as returned by {@link Admin#describeGroupWithDetails}. Immutable. */
public final class GroupDetails {
  private final GroupDescription description;
  private final @Nullable ClassicProtocol classic;

  GroupDetails(GroupDescription description, @Nullable ClassicProtocol classic) {
    this.description = description;
    this.classic = classic;
  }

  /** Returns the group's state, members and progress. */
  public GroupDescription description() {
    return description;
  }

  /** Returns the protocol of a classic Kafka group, or null for a native group. */
  public @Nullable ClassicProtocol classic() {
    return classic;
  }
}
