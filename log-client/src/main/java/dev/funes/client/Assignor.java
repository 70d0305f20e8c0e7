package dev.funes.client;

/**
 * The strategy for assigning partitions to the members of a consumer group. The group uses the
 * strategy of its oldest member.
 */
public enum Assignor {
  /** Assigns partitions as evenly as possible, and moves as few as possible. The default. */
  BALANCED,
  /** Assigns each member a contiguous range of each topic's partitions. */
  RANGE,
  /** Like BALANCED, but prefers a member in the zone of a replica if the result stays even. */
  RACK
}
