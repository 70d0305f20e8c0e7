package dev.funes.client;

import org.jspecify.annotations.Nullable;

/** A consumer group, as returned by {@link Admin#listGroupsWithDetails}. Immutable. */
public final class ListedGroup {
  private final GroupInfo info;
  private final @Nullable ClassicProtocol classic;

  ListedGroup(GroupInfo info, @Nullable ClassicProtocol classic) {
    this.info = info;
    this.classic = classic;
  }

  /** Returns the group's name, state and counts. */
  public GroupInfo info() {
    return info;
  }

  /** Returns the protocol of a classic Kafka group, or null for a native group. */
  public @Nullable ClassicProtocol classic() {
    return classic;
  }
}
