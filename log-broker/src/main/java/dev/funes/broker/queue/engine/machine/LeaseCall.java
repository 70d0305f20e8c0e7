package dev.funes.broker.queue.engine.machine;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.queue.engine.partition.ActiveSelector;
import dev.funes.broker.queue.engine.partition.LeaseGrant;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.HolderNames;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.proto.v1.Holding;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.LeaseRecordsResponse;
import dev.funes.proto.v1.Settlement;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A request for records. It waits in {@link LeaseWaiters} until it gets a response. */
public final class LeaseCall extends QueueCall<LeaseRecordsResponse> {
  private static final int BYTES_MAX = 2 << 20;

  private final LeaseRecordsRequest request;
  private final Set<Integer> partitions;
  private long arrivedMillis;
  private boolean waited;
  private @Nullable ActiveSelector selector;

  public LeaseCall(LeaseRecordsRequest request) {
    super(Phase.ORDERED);
    this.request = request;
    this.partitions = Set.copyOf(request.getPartitionsList());
  }

  @Override
  public boolean run(QueueStateMachine machine, QueueStep step) {
    arrivedMillis = step.elapsedMillis();
    try {
      selector = isSelective() ? machine.selectors().use(step, request.getSelector()) : null;
    } catch (BrokerException e) {
      fail(e.error(), false);
      return true;
    }
    if (request.getProbe()) {
      Holding holding = machine.isolated().probe(step, this);
      machine.respond(this, LeaseRecordsResponse.newBuilder().setHolding(holding).build());
    } else if (machine.holders().isCurrent(holder(), epoch())) {
      machine.holders().use(step, holder(), epoch());
      machine.waiters().add(this);
    } else {
      failAsReplaced();
    }
    return true;
  }

  /** The credit of such a call promises nothing, because it may not match the next record. */
  boolean isSelective() {
    return !request.getSelector().isEmpty();
  }

  /** Calls with the same selector have the same one; null without a selector. */
  @Nullable ActiveSelector selector() {
    return selector;
  }

  boolean hasMatch(QueueStep step, QueuePartitionState state) {
    return selector != null
        && reads(state)
        && state.leasesLeft(step) > 0
        && state.cursor().hasMatch(step, selector, holder());
  }

  /** Continues a search that was too long for the step's leases. */
  void search(QueueStep step, QueuePartitionState state) {
    if (selector != null && reads(state)) {
      state.cursor().continueSearch(step, selector, holder());
    }
  }

  /** Calls with equal results compete for the same records. */
  List<Object> competition() {
    return List.of(request.getSelector(), priority());
  }

  void lease(QueueStep step, QueuePartitionState state, LeaseGrant grant) {
    grant.allowInPartition(state.leasesLeft(step));
    if (selector == null) {
      state.cursor().lease(step, grant);
    } else {
      state.cursor().leaseMatches(step, selector, grant);
    }
  }

  String holder() {
    return request.getHolder();
  }

  /** Empty unless the caller's client has other holders. */
  String holderPrefix() {
    return request.getHolderPrefix();
  }

  /** What the caller may hold from elsewhere. */
  Holding holding() {
    return request.getHolding();
  }

  long leaseMillis(QueueStep step) {
    return step.rules().leaseMillis(request.getLeaseMillis());
  }

  long epoch() {
    return request.getEpoch();
  }

  int recordsMax() {
    return request.getRecordsMax();
  }

  /** How many records of any kind the caller would take, in this call and in the following ones. */
  long credit() {
    return isSelective() ? 0 : (long) recordsMax() + request.getFurtherCredit();
  }

  int priority() {
    return request.getPriority();
  }

  /** True if the caller follows each response with another call. */
  boolean isSubscription() {
    return !holder().isEmpty() && (request.getWaitMillis() > 0 || request.hasFurtherCredit());
  }

  /** True if the call leases a record as soon as there is one. */
  boolean waitsWithCredit() {
    return recordsMax() > 0 && request.getWaitMillis() > 0;
  }

  boolean ignoresRate() {
    return request.getIgnoresRate();
  }

  boolean readsAll() {
    return partitions.isEmpty();
  }

  boolean reads(QueuePartitionState state) {
    return readsAll() || partitions.contains(state.partition());
  }

  long deadlineMillis() {
    return arrivedMillis + request.getWaitMillis();
  }

  /** True if the call was already waiting before this step. */
  boolean hasWaited() {
    return waited;
  }

  void waits() {
    waited = true;
  }

  LeaseGrant newGrant(QueueStep step, long recordsMax) {
    int bytesMax =
        request.getBytesMax() > 0 ? Math.min(request.getBytesMax(), BYTES_MAX) : BYTES_MAX;
    LeaseGrant grant =
        new LeaseGrant(
            step.rules().queue().getQueueId(),
            storedHolder(),
            step.nowMillis() + leaseMillis(step),
            (int) Math.min(recordsMax, recordsMax()),
            bytesMax,
            request.getRecordBytesMax() > 0 ? request.getRecordBytesMax() : Integer.MAX_VALUE,
            request.getBatchKeys());
    if (request.getTrackFirstDelivery()) {
      grant.trackFirstDeliveries();
    }
    return grant;
  }

  private String storedHolder() {
    if (request.getTransferLease()) {
      return HolderNames.TRANSFER;
    }
    return request.getSharedLease() ? HolderNames.SHARED : holder();
  }

  /** Adds the count to the prepared response, if the caller has asked for it. */
  public void countReady(LongSupplier ready) {
    if (request.getCountReady()) {
      amend(response -> withReady(response, ready));
    }
  }

  private static LeaseRecordsResponse withReady(LeaseRecordsResponse response, LongSupplier ready) {
    int last = response.getDeliveriesCount() - 1;
    return last < 0
        ? response
        : response.toBuilder()
            .setDeliveries(
                last, response.getDeliveries(last).toBuilder().setReady(ready.getAsLong()))
            .build();
  }

  void failAsReplaced() {
    fail(
        BrokerErrors.of(ErrorCode.MEMBER_REPLACED, "the holder has left or has a later request"),
        false);
  }

  /** Only a call that does not wait takes an empty response as proof that the queue is empty. */
  @Override
  public boolean needsLeadership() {
    return request.getWaitMillis() == 0;
  }

  @Override
  public @Nullable QueueCall<?> undo(LeaseRecordsResponse unwanted) {
    List<Settlement> returns =
        unwanted.getDeliveriesList().stream()
            .map(each ->
                Settlement.newBuilder()
                    .setReceipt(each.getReceipt())
                    .setAction(Settlement.Action.RETURN)
                    .build())
            .toList();
    return returns.isEmpty() ? null : new SettleCall(returns);
  }
}
