package dev.funes.broker.move;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.PartitionLoads;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.PartitionMoveStatus;
import dev.funes.proto.v1.ReportMoveResponse;
import dev.funes.replication.node.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Describes moves to clients. Thread-safe. */
final class MoveStatuses {
  private final Replica replica;
  private final PartitionMover mover;
  private final PartitionLoads loads;

  MoveStatuses(Replica replica, PartitionMover mover, PartitionLoads loads) {
    this.replica = replica;
    this.mover = mover;
    this.loads = loads;
  }

  /** Describes moves without their progress. */
  List<PartitionMoveStatus> of(ClusterView view, List<PartitionMove> moves) {
    return moves.stream().map(move -> status(view, move).build()).toList();
  }

  /** Describes all moves of the view, and asks for the progress of the one that runs. */
  CompletableFuture<List<PartitionMoveStatus>> unfinished(ClusterView view) {
    PartitionMove running = view.placement().moves().running();
    CompletableFuture<ReportMoveResponse> asked =
        running == null
            ? CompletableFuture.completedFuture(ReportMoveResponse.getDefaultInstance())
            : mover.report(running).exceptionally(failure -> unanswered(running, failure));
    return asked.thenApply(report ->
        view.placement().moves().all().stream()
            .map(move ->
                move.equals(running)
                    ? withProgress(status(view, move), report)
                    : withoutProgress(status(view, move), move))
            .toList());
  }

  private static ReportMoveResponse unanswered(PartitionMove move, Throwable failure) {
    return ReportMoveResponse.newBuilder()
        .setProblem(
            "the leader of Raft group %s did not report: %s"
                .formatted(move.from(), BrokerErrors.from(failure).message()))
        .build();
  }

  private static PartitionMoveStatus withProgress(
      PartitionMoveStatus.Builder status, ReportMoveResponse report) {
    if (report.getTotalBytes() > 0) {
      status
          .setTotalBytes(report.getTotalBytes())
          .setCopiedBytes(report.getTotalBytes() - report.getRemainingBytes());
    }
    return status.setProblem(report.getProblem()).build();
  }

  private PartitionMoveStatus withoutProgress(
      PartitionMoveStatus.Builder status, PartitionMove move) {
    if (move.phase() == PartitionMove.Phase.COPYING) {
      status
          .setPhase(PartitionMoveStatus.Phase.WAITING)
          .setProblem("it was stuck, and is retried after the moves before it");
    } else if (move.isDecided()) {
      // It needs only the leaders of both Raft groups to finish.
      Stream.of(move.to(), move.from())
          .filter(this::isLeaderless)
          .findFirst()
          .ifPresent(group -> status.setProblem("Raft group " + group + " has no leader"));
    }
    return status.build();
  }

  private boolean isLeaderless(RaftGroupId group) {
    return replica.leader(group) == null;
  }

  private PartitionMoveStatus.Builder status(ClusterView view, PartitionMove move) {
    Topic topic = view.topic(move.partition().topicId());
    PartitionMoveStatus.Builder status =
        PartitionMoveStatus.newBuilder()
            .setTopic(topic == null ? "" : topic.name())
            .setPartition(move.partition().partition())
            .setFromRaftGroup(move.from().value())
            .setToRaftGroup(move.to().value())
            .setPhase(
                switch (move.phase()) {
                  case WAITING -> PartitionMoveStatus.Phase.WAITING;
                  case COPYING -> PartitionMoveStatus.Phase.COPYING;
                  case SWITCHED -> PartitionMoveStatus.Phase.SWITCHED;
                  case CANCELLED -> PartitionMoveStatus.Phase.CANCELLED;
                })
            .setBytesPerSecond(move.bytesPerSecond());
    long size = loads.sizeBytes(move.partition());
    if (size >= 0) {
      status
          .setTotalBytes(size)
          .setCopiedBytes(move.phase() == PartitionMove.Phase.SWITCHED ? size : 0);
    }
    return status;
  }
}
