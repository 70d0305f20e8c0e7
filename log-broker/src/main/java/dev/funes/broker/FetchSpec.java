package dev.funes.broker;

import dev.funes.proto.v1.RecordSelector;
import dev.funes.record.TimeWindow;
import java.util.List;

/**
 * What a fetch reads.
 *
 * @param follow true to wait for new records; false to stop at the current end offsets, or at the
 *     stable offsets with {@link Isolation#READ_COMMITTED}
 * @param responseBytesMax the approximate size limit of one result; 0 for the default
 * @param decoded true for records; false for batches, in which fillers replace transaction markers
 *     and records that the isolation hides
 * @param filter an expression that selects decoded records; empty for all records
 * @param prefersLeader true to read from the node that leads a partition when the fetch starts,
 *     even if this node has a replica. A follower learns of a commit up to 50 ms later
 * @param forwardedHost the client's address in a fetch between nodes; otherwise empty
 * @param selector allows the fetch to leave out other decoded records. The reader must still match
 *     those that it gets
 * @param times selects decoded records by their timestamps. Batches may also have other records
 */
public record FetchSpec(
    List<FetchRange> ranges,
    boolean follow,
    int responseBytesMax,
    boolean decoded,
    String filter,
    Isolation isolation,
    boolean prefersLeader,
    String forwardedHost,
    RecordSelector selector,
    TimeWindow times) {
  public FetchSpec {
    ranges = List.copyOf(ranges);
  }

  /** A fetch that this node starts. */
  public FetchSpec(
      List<FetchRange> ranges,
      boolean follow,
      int responseBytesMax,
      boolean decoded,
      String filter,
      Isolation isolation,
      boolean prefersLeader) {
    this(
        ranges,
        follow,
        responseBytesMax,
        decoded,
        filter,
        isolation,
        prefersLeader,
        "",
        RecordSelector.getDefaultInstance(),
        TimeWindow.ALL);
  }

  /** A fetch that reads this node's replicas, where it has them. */
  public FetchSpec(
      List<FetchRange> ranges,
      boolean follow,
      int responseBytesMax,
      boolean decoded,
      String filter,
      Isolation isolation) {
    this(ranges, follow, responseBytesMax, decoded, filter, isolation, false);
  }

  public FetchSpec withSelector(RecordSelector other) {
    return new FetchSpec(
        ranges,
        follow,
        responseBytesMax,
        decoded,
        filter,
        isolation,
        prefersLeader,
        forwardedHost,
        other,
        times);
  }

  public FetchSpec withTimes(TimeWindow other) {
    return new FetchSpec(
        ranges,
        follow,
        responseBytesMax,
        decoded,
        filter,
        isolation,
        prefersLeader,
        forwardedHost,
        selector,
        other);
  }
}
