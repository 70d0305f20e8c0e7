package dev.funes.broker.queue;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.QueuePeerApi;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.HolderRenewal;
import dev.funes.proto.v1.HolderRenewal.Kind;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.LeaseRecordsResponse;
import dev.funes.proto.v1.QueueParts;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.RenewHoldersRequest;
import dev.funes.proto.v1.RenewHoldersResponse;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A holder's registration with the leader of one Raft group. Only the session's executor uses it,
 * and its futures complete there.
 *
 * <p>At most one call that may lease is in flight. After such a call has failed, the link attaches
 * again, which releases the leases that did not arrive. Every ATTACH and LEAVE has a new epoch, so
 * that the leader rejects the calls that it overtakes.
 */
final class LeaderLink {
  private final SessionHolder holder;
  private final QueueParts parts;
  private final QueuePeerApi leaders;
  private final Executor executor;
  private final RosterRenewer renewer;
  private final long member;

  /** The greatest lease id that has arrived from each partition. The session's links share it. */
  private final Map<Integer, Long> received;

  /** Completes when the links from before a move have no call in flight that may lease. */
  private final CompletableFuture<?> predecessors;

  private CompletableFuture<?> lastLease = CompletableFuture.completedFuture(null);
  private boolean retired;

  private long epoch;
  private boolean attached;
  private @Nullable CompletableFuture<Void> attaching;

  LeaderLink(
      SessionHolder holder,
      QueueParts parts,
      QueuePeerApi leaders,
      RosterRenewer renewer,
      Executor executor,
      Map<Integer, Long> received,
      CompletableFuture<?> predecessors) {
    this.holder = holder;
    this.parts = parts;
    this.leaders = leaders;
    this.renewer = renewer;
    this.member = renewer.newNumber();
    this.executor = executor;
    this.epoch = (long) holder.open().getAttempt() << Integer.SIZE;
    this.received = received;
    this.predecessors = predecessors;
  }

  boolean isAttached() {
    return attached;
  }

  boolean isRetired() {
    return retired;
  }

  /** Ends leasing and renewals. The result completes when the last leases have arrived. */
  CompletableFuture<?> retire() {
    retired = true;
    renewer.remove(member);
    return lastLease;
  }

  /** Completes when the latest call that may lease has ended. */
  CompletableFuture<?> lastLease() {
    return lastLease;
  }

  /** Attaches if necessary. No call that may lease must be in flight. */
  CompletableFuture<Void> attach() {
    if (attached) {
      return CompletableFuture.completedFuture(null);
    }
    if (attaching == null || attaching.isDone()) {
      CompletableFuture<Void> sent =
          predecessors.isDone()
              ? detach()
              : predecessors.thenComposeAsync(_ -> retired ? moved() : detach(), executor);
      attaching = sent.thenRun(() -> attached = true);
    }
    return attaching;
  }

  /**
   * Waits for its turn among the links that have lost this leader, and attaches again.
   *
   * @param isIdle tells whether the session still wants that, and has no call that may lease
   */
  CompletableFuture<Void> recover(BooleanSupplier isIdle) {
    return renewer
        .recoveries()
        .run(() ->
            CompletableFuture.completedFuture(null)
                .thenComposeAsync(
                    _ -> {
                      if (retired || !isIdle.getAsBoolean()) {
                        return CompletableFuture.completedFuture(null);
                      }
                      attached = false;
                      return attach();
                    },
                    executor));
  }

  /** Ends the calls that wait on the leader and updates the registration. Releases nothing. */
  CompletableFuture<Void> interrupt() {
    return send(next(Kind.ATTACH).setKeepsLeases(true));
  }

  /** Ends the calls that wait on the leader, and releases the leases that have not arrived. */
  CompletableFuture<Void> detach() {
    return send(next(Kind.ATTACH).putAllReceived(received));
  }

  CompletableFuture<Void> leave() {
    return send(next(Kind.LEAVE));
  }

  /** Makes a call that may lease. The link must be attached. */
  CompletableFuture<LeaseRecordsResponse> lease(LeaseRecordsRequest.Builder request) {
    if (retired) {
      return moved();
    }
    var leasing =
        handled(leaders.lease(ofHolder(request)), epoch)
            .whenComplete((response, failure) -> {
              if (failure != null) {
                attached = false;
                return;
              }
              for (Delivery delivery : response.getDeliveriesList()) {
                Receipt receipt = delivery.getReceipt();
                received.merge(receipt.getPartition(), receipt.getLeaseId(), Math::max);
              }
            });
    lastLease = Futures.ended(leasing);
    return leasing;
  }

  private static <T> CompletableFuture<T> moved() {
    return CompletableFuture.failedFuture(new BrokerException(BrokerErrors.PARTITION_MOVING));
  }

  /** Makes a call that leases nothing. Cancelling the result ends the wait. */
  CompletableFuture<LeaseRecordsResponse> watch(LeaseRecordsRequest.Builder request) {
    CompletableFuture<LeaseRecordsResponse> call = leaders.lease(ofHolder(request));
    CompletableFuture<LeaseRecordsResponse> result = handled(call, epoch);
    var _ = result.whenComplete((_, _) -> Futures.cancel(call));
    return result;
  }

  /** Has the holder renewed in its current state, until the link is retired. */
  void keepAlive() {
    if (!retired) {
      renewer.put(this, renewal(Kind.KEEP).setMember(member).build());
    }
  }

  /** Handles the leader's response to a {@link #keepAlive}. Any thread may call it. */
  void renewed(HolderRenewal renewal, RenewHoldersResponse.Result result) {
    BrokerError error = errorOf(result);
    if (error != null) {
      executor.execute(() -> judge(error, renewal.getEpoch()));
    }
  }

  private LeaseRecordsRequest ofHolder(LeaseRecordsRequest.Builder request) {
    if (request.getLeaseMillis() == 0) {
      request.setLeaseMillis(holder.open().getLeaseMillis());
    }
    return request
        .setParts(parts)
        .setHolder(holder.open().getHolder())
        .setEpoch(epoch)
        .setHolderPrefix(holder.open().getHolderPrefix())
        .setSelector(holder.open().getSelector().strip())
        .setPriority(holder.open().getPriority())
        .build();
  }

  private HolderRenewal.Builder next(Kind kind) {
    epoch++;
    keepAlive();
    return renewal(kind);
  }

  private HolderRenewal.Builder renewal(Kind kind) {
    return HolderRenewal.newBuilder()
        .setParts(parts)
        .setHolder(holder.open().getHolder())
        .setEpoch(epoch)
        .setKind(kind)
        .setDetails(holder.details())
        .setSubscribed(holder.isSubscribed())
        .setSubscribedMillis(holder.openedMillis())
        .setPriority(holder.open().getPriority())
        .setExclusive(
            holder.isSubscribed()
                && holder.open().getExclusive()
                && parts.equals(holder.layout().partsOf(0)));
  }

  private CompletableFuture<Void> send(HolderRenewal.Builder renewal) {
    RenewHoldersRequest request =
        RenewHoldersRequest.newBuilder()
            .setRaftGroup(parts.getRaftGroup())
            .addHolders(renewal)
            .build();
    return handled(
        leaders
            .renew(request)
            .thenAccept(response -> {
              BrokerError error = errorOf(response.getResults(0));
              if (error != null) {
                throw new BrokerException(error);
              }
            }),
        renewal.getEpoch());
  }

  private <T> CompletableFuture<T> handled(CompletableFuture<T> call, long sentEpoch) {
    return call.handleAsync(
        (response, failure) -> {
          if (failure != null) {
            throw new BrokerException(
                BrokerErrors.unwrap(failure) instanceof CancellationException
                    ? BrokerErrors.unavailable("the call was cancelled")
                    : judge(BrokerErrors.from(failure), sentEpoch));
          }
          return response;
        },
        executor);
  }

  /** Reports an error that ends the session. Returns the error to pass on. */
  private BrokerError judge(BrokerError error, long sentEpoch) {
    if (error.code() == ErrorCode.MEMBER_REPLACED && sentEpoch != epoch) {
      return BrokerErrors.retry("a later call of the consumer has ended this one", 0);
    }
    switch (error.code()) {
      case MEMBER_REPLACED, UNKNOWN_QUEUE, QUEUE_IN_USE -> holder.rejected(error);
      default -> {}
    }
    return error;
  }

  private @Nullable BrokerError errorOf(RenewHoldersResponse.Result result) {
    return switch (result) {
      case RENEWED -> null;
      case FENCED ->
          BrokerErrors.of(
                  ErrorCode.MEMBER_REPLACED,
                  "holder %s has opened a later stream; each stream needs a greater attempt"
                      .formatted(holder.open().getHolder()))
              .withField("attempt");
      case UNKNOWN_QUEUE -> BrokerErrors.unknownQueue(parts.getQueue());
      case IN_USE ->
          BrokerErrors.of(
                  ErrorCode.QUEUE_IN_USE,
                  "queue %s has %s"
                      .formatted(
                          parts.getQueue(),
                          holder.open().getExclusive()
                              ? "another consumer, so it cannot be used exclusively"
                              : "an exclusive consumer"))
              .withField("queue");
      case UNRECOGNIZED -> BrokerErrors.unavailable("the leader cannot register the consumer");
    };
  }
}
