package dev.funes.broker.transaction;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.broker.transaction.CoordinatorNode.Group;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Backoff;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.CloseSlotsRequest;
import dev.funes.proto.v1.CloseSlotsResponse;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.CloseSlot;
import dev.funes.replication.command.GroupCommand.CloseGroupSlot;
import dev.funes.transaction.Participant;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.TransactionEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells participants how a transaction has ended. A slot can always be closed: also on a full disk,
 * and after its topic or group was deleted. Thread-safe.
 */
final class SlotClosing {
  private static final Logger LOG = LoggerFactory.getLogger(SlotClosing.class);

  /** Keeps a request below 64 KiB, which every node accepts, with the longest group names. */
  private static final int REQUEST_PARTICIPANTS_MAX = 1_000;

  private static final Backoff RETRY_MILLIS = new Backoff(10, 500);

  private final CoordinatorNode node;
  private final LeaderCalls calls;
  private final QueueSlots queues;

  /** Participants in one Raft group. */
  private record Recipients(RaftGroupId raftGroup, List<Participant> participants) {}

  SlotClosing(CoordinatorNode node, LeaderCalls calls, QueueSlots queues) {
    this.node = node;
    this.calls = calls;
    this.queues = queues;
  }

  /**
   * Completes when every participant has stored the decision. The calling thread must not be
   * serving a client's call, whose cancellation would also cancel these calls.
   *
   * @param wanted failed calls are repeated while it is true; then the future fails
   */
  CompletableFuture<Void> send(
      TransactionEnd end, List<Participant> participants, BooleanSupplier wanted) {
    // An older view would name the wrong Raft group, and the slot would stay open for ever.
    ClusterView view = node.view();
    return participants.stream()
            .anyMatch(each -> each.partition().filter(view::isNewer).isPresent())
        ? node.syncedView().thenCompose(_ -> send(end, participants, wanted, RETRY_MILLIS.min()))
        : send(end, participants, wanted, RETRY_MILLIS.min());
  }

  /** Each retry looks the Raft groups up again, because a partition may have moved. */
  private CompletableFuture<Void> send(
      TransactionEnd end,
      List<Participant> participants,
      BooleanSupplier wanted,
      long retryMillis) {
    Placement now = node.placement();
    List<CompletableFuture<?>> sent = new ArrayList<>();
    participants.stream()
        .collect(Collectors.groupingBy(participant -> participant.raftGroup(now)))
        .forEach((raftGroup, all) -> {
          for (int from = 0; from < all.size(); from += REQUEST_PARTICIPANTS_MAX) {
            List<Participant> some =
                all.subList(from, Math.min(all.size(), from + REQUEST_PARTICIPANTS_MAX));
            CompletableFuture<Void> done = new CompletableFuture<>();
            attempt(end, new Recipients(raftGroup, some), wanted, retryMillis, done);
            sent.add(done);
          }
        });
    return CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new));
  }

  /** Serves the call of a coordinator on another node. */
  CompletableFuture<CloseSlotsResponse> receive(CloseSlotsRequest request) {
    ClusterView view = node.view();
    RaftGroupId raftGroup =
        TransactionRequests.dataRaftGroup(view.placement(), request.getRaftGroup());
    ProducerPair producer = TransactionRequests.pair("producer", request.getProducer());
    TransactionRequests.requireNotNegative("number", request.getNumber());
    List<Participant> participants =
        request.getParticipantsList().stream().map(TransactionRequests::participant).toList();
    if (participants.stream().anyMatch(each -> isElsewhere(each, raftGroup, view))) {
      throw new BrokerException(
          BrokerErrors.invalid("participants", "a participant is not in Raft group " + raftGroup));
    }
    TransactionEnd end =
        new TransactionEnd(
            producer.producerId(), producer.epoch(), request.getNumber(), request.getCommit());
    return calls.here(raftGroup, group -> close(group, end, participants));
  }

  /** A view cannot tell where a deleted or newer partition is. */
  private static boolean isElsewhere(
      Participant participant, RaftGroupId raftGroup, ClusterView view) {
    boolean isUnknown =
        participant
            .partition()
            .filter(id -> view.topic(id.topicId()) == null || view.isNewer(id))
            .isPresent();
    return !isUnknown && !participant.raftGroup(view.placement()).equals(raftGroup);
  }

  private void attempt(
      TransactionEnd end,
      Recipients to,
      BooleanSupplier wanted,
      long retryMillis,
      CompletableFuture<Void> done) {
    var _ =
        calls
            .anywhere(
                to.raftGroup,
                group -> close(group, end, to.participants),
                () -> request(end, to),
                CloseSlotsResponse.class)
            .whenComplete((_, failure) -> {
              if (failure == null) {
                done.complete(null);
              } else if (!wanted.getAsBoolean()) {
                done.completeExceptionally(failure);
              } else {
                LOG.debug(
                    "Raft group {} has not stored {}: {}",
                    to.raftGroup,
                    end,
                    BrokerErrors.from(failure).message());
                long next = RETRY_MILLIS.next(retryMillis);
                Runnable again =
                    () -> {
                      var _ =
                          send(end, to.participants, wanted, next).whenComplete(Futures.into(done));
                    };
                node.clock()
                    .schedule(
                        TimeUnit.MILLISECONDS.toNanos(retryMillis),
                        () -> node.executor().execute(again));
              }
            });
  }

  private CompletableFuture<CloseSlotsResponse> close(
      Group group, TransactionEnd end, List<Participant> participants) {
    return CompletableFuture.allOf(
            participants.stream()
                .map(participant -> closeOne(group, end, participant))
                .toArray(CompletableFuture[]::new))
        .thenApply(_ -> CloseSlotsResponse.getDefaultInstance());
  }

  private CompletableFuture<?> closeOne(Group group, TransactionEnd end, Participant participant) {
    return switch (participant) {
      case Participant.Partition(var id) -> propose(group, new CloseSlot(id, end));
      case Participant.Group(String name) -> propose(group, new CloseGroupSlot(name, end));
      case Participant.QueuePartition queue -> queues.close(group.id(), queue, end);
    };
  }

  private CompletableFuture<Void> propose(Group group, Command command) {
    return group
        .propose(command)
        .thenAccept(outcome -> OutcomeMapping.requireDone(node.placement(), "", outcome));
  }

  private static CloseSlotsRequest request(TransactionEnd end, Recipients to) {
    return CloseSlotsRequest.newBuilder()
        .setRaftGroup(to.raftGroup.value())
        .setProducer(TransactionMessages.producer(end.producerId(), end.epoch()))
        .setNumber(end.number())
        .setCommit(end.commit())
        .addAllParticipants(to.participants.stream().map(TransactionMessages::participant).toList())
        .build();
  }
}
