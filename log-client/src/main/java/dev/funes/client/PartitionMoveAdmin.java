package dev.funes.client;

import dev.funes.proto.v1.BalancePartitionsRequest;
import dev.funes.proto.v1.CancelPartitionMovesRequest;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.ListPartitionMovesRequest;
import dev.funes.proto.v1.PartitionMoveStatus;
import dev.funes.proto.v1.StartPartitionMovesRequest;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Moves partitions between Raft groups. Obtain it from {@link Admin#partitionMoves}. Thread-safe.
 *
 * <p>A change returns when it is durable. The cluster then copies one partition at a time, and
 * continues after a node failure. To producers and consumers, a move looks like a change of leader.
 * Changes need ALTER on the cluster.
 */
public final class PartitionMoveAdmin {
  private final UnaryCalls calls;

  PartitionMoveAdmin(UnaryCalls calls) {
    this.calls = calls;
  }

  /**
   * Starts all of these moves, in the order of the map, or none. A partition that is already on its
   * way to the same Raft group keeps its move and its limit.
   *
   * @param raftGroups the data Raft group that each partition is to move to
   * @param bytesPerSecond limits the copying; 0 for the nodes' {@code catch-up-bytes-per-second}
   * @return the moves, without the partitions that are already in their Raft group
   * @throws FunesException UNKNOWN_TOPIC or UNKNOWN_PARTITION; INVALID_ARGUMENT if a Raft group
   *     does not exist, a partition has another unfinished move, or more than 10,000 moves would be
   *     unfinished
   */
  public List<PartitionMove> start(Map<TopicPartition, Integer> raftGroups, long bytesPerSecond) {
    var request = StartPartitionMovesRequest.newBuilder().setBytesPerSecond(bytesPerSecond);
    raftGroups.forEach((partition, raftGroup) ->
        request
            .addMovesBuilder()
            .setTopic(partition.topic())
            .setPartition(partition.partition())
            .setToRaftGroup(raftGroup));
    return moves(
        calls
            .callSlow(ClusterServiceGrpc.getStartPartitionMovesMethod(), request.build())
            .getMovesList());
  }

  /**
   * Returns the unfinished moves, in the order in which they run. Once a move is gone, {@link
   * Admin#describeTopic} shows where it left the partition. A move is also gone if it was
   * cancelled, or its topic was deleted. Needs DESCRIBE on the cluster.
   */
  public List<PartitionMove> list() {
    return moves(
        calls
            .callSlow(
                ClusterServiceGrpc.getListPartitionMovesMethod(),
                ListPartitionMovesRequest.getDefaultInstance())
            .getMovesList());
  }

  /**
   * Cancels the moves of these partitions, unless they have switched to their target.
   *
   * @return the moves that were cancelled
   * @throws FunesException UNKNOWN_TOPIC or UNKNOWN_PARTITION
   */
  public List<PartitionMove> cancel(Collection<TopicPartition> partitions) {
    var request = CancelPartitionMovesRequest.newBuilder();
    partitions.forEach(each ->
        request.addPartitionsBuilder().setTopic(each.topic()).setPartition(each.partition()));
    return cancel(request);
  }

  /** Like {@link #cancel}, for every move. */
  public List<PartitionMove> cancelAll() {
    return cancel(CancelPartitionMovesRequest.newBuilder().setAll(true));
  }

  /**
   * Plans and starts the moves that balance the partitions by size, traffic and number over the
   * Raft groups that exist. To give added nodes their Raft groups, first call {@link Admin#balance}
   * and wait for it.
   *
   * @param dryRun returns the moves but changes nothing
   * @param bytesPerSecond as for {@link #start}
   * @throws FunesException INVALID_ARGUMENT if moves are unfinished; UNAVAILABLE if the figures of
   *     a leader are missing
   */
  public List<PartitionMove> balance(boolean dryRun, long bytesPerSecond) {
    return balance(
        BalancePartitionsRequest.newBuilder().setDryRun(dryRun).setBytesPerSecond(bytesPerSecond));
  }

  /** Like a dry run of {@link #balance}, as if the cluster had at least this many Raft groups. */
  public List<PartitionMove> planFor(int dataRaftGroups) {
    return balance(
        BalancePartitionsRequest.newBuilder().setDryRun(true).setAssumedRaftGroups(dataRaftGroups));
  }

  private List<PartitionMove> balance(BalancePartitionsRequest.Builder request) {
    var method = ClusterServiceGrpc.getBalancePartitionsMethod();
    if (request.getDryRun()) {
      return moves(calls.callSlow(method, request.build()).getMovesList());
    }
    // A repetition would be rejected because of the moves that the first attempt has started.
    var result = calls.executeOnce(method, request.build());
    if (result.value() == null) {
      throw result.exception();
    }
    return moves(result.value().getMovesList());
  }

  private List<PartitionMove> cancel(CancelPartitionMovesRequest.Builder request) {
    return moves(
        calls
            .callSlow(ClusterServiceGrpc.getCancelPartitionMovesMethod(), request.build())
            .getMovesList());
  }

  private static List<PartitionMove> moves(List<PartitionMoveStatus> moves) {
    return moves.stream().map(PartitionMove::new).toList();
  }
}
