package dev.funes.client;

/** The state of a consumer group. */
public enum GroupState {
  /** The group has no members. */
  EMPTY,
  /** Every member owns the partitions assigned to it. */
  STABLE,
  /** Partitions are moving between members. */
  REBALANCING,
  /** An offset reset is in progress. */
  RESETTING,
  /** Delivery is paused until the group is resumed. */
  PAUSED
}
