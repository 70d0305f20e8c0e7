package dev.funes.broker.queue.engine;

import dev.funes.broker.BrokerErrors;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.LeaseRecordsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The lease calls that wait for records. They are served in the order of their arrival, and each
 * gets an equal share of the ready records, up to its credit.
 */
final class LeaseWaiters {
  private static final int CALLS_MAX = 20_000;
  private static final long FULL_RETRY_MILLIS = 1_000;

  /** How long an empty response is delayed while steps are still skipping records. */
  private static final long UNFINISHED_MILLIS_MAX = 2_000;

  /**
   * If the notified callers do not lease the available records, others are notified after this
   * long.
   */
  private static final long ANNOUNCE_AGAIN_MILLIS = 20;

  private final QueueStateMachine shard;
  private List<LeaseCall> calls = new ArrayList<>();
  private int rotation;

  LeaseWaiters(QueueStateMachine shard) {
    this.shard = shard;
  }

  List<LeaseCall> calls() {
    return calls;
  }

  void add(LeaseCall call) {
    if (calls.size() < CALLS_MAX) {
      calls.add(call);
    } else {
      call.fail(
          BrokerErrors.retry(
              "the queue has " + CALLS_MAX + " waiting requests, which is the limit",
              FULL_RETRY_MILLIS),
          false);
    }
  }

  /**
   * Drops the calls that were cancelled or replaced. Returns the credit of those that have waited.
   */
  long prune(QueueStep step) {
    long credit = 0;
    for (LeaseCall call : calls) {
      if (!shard.holders().isCurrent(call.holder(), call.epoch())) {
        call.failAsReplaced();
      } else if (call.hasWaited() && isTaker(step, call)) {
        credit += call.recordsMax();
      }
    }
    calls.removeIf(call -> call.result().isDone());
    return credit;
  }

  /** Leases records, and responds to the calls that got some or have waited long enough. */
  void serve(QueueStep step) {
    if (calls.isEmpty()) {
      return;
    }
    Map<LeaseCall, List<Delivery>> served = lease(step);
    List<QueuePartitionState> stocked = stocked(step);

    long unannounced = ready(stocked);
    List<LeaseCall> staying = new ArrayList<>();
    for (LeaseCall call : calls) {
      boolean available = isAvailable(step, call, stocked);
      long leftMillis = call.deadlineMillis() - step.elapsedMillis();
      boolean over = leftMillis <= (step.isUnfinished() ? -UNFINISHED_MILLIS_MAX : 0);
      List<Delivery> deliveries = served.getOrDefault(call, List.of());
      if (!deliveries.isEmpty()
          || over
          || isAbandoned(call)
          || (available && call.recordsMax() == 0 && unannounced-- > 0)) {
        step.answer(
            call,
            LeaseRecordsResponse.newBuilder()
                .addAllDeliveries(deliveries)
                .setAvailable(available)
                .build());
      } else {
        call.waits();
        staying.add(call);
        step.wakeIn(available || leftMillis <= 0 ? ANNOUNCE_AGAIN_MILLIS : leftMillis);
      }
    }
    calls = staying;
  }

  private Map<LeaseCall, List<Delivery>> lease(QueueStep step) {
    List<QueuePartitionState> stocked = stocked(step);
    if (stocked.isEmpty()) {
      return Map.of();
    }
    Map<LeaseCall, List<Delivery>> served = new HashMap<>();
    List<LeaseCall> takers = calls.stream().filter(call -> isTaker(step, call)).toList();
    long ready = ready(stocked);
    for (LeaseCall call : takers) {
      LeaseGrant grant =
          call.newGrant(step, Math.max(1, Math.ceilDiv(ready, takers.size() - served.size())));
      fill(step, call, grant, stocked);
      served.put(call, grant.deliveries());
      ready -= grant.deliveries().size();
      if (grant.hasRoom() && call.readsAll()) {
        break; // Nothing is left for the others.
      }
    }
    return served;
  }

  /** Each grant starts at another partition, so that none is starved. */
  private void fill(
      QueueStep step, LeaseCall call, LeaseGrant grant, List<QueuePartitionState> stocked) {
    List<QueuePartitionState> parts =
        call.readsAll() ? stocked : stocked.stream().filter(call::reads).toList();
    int first = 0;
    while (first < parts.size() && parts.get(first).partition() < rotation) {
      first++;
    }
    for (int i = 0; i < parts.size() && grant.hasRoom(); i++) {
      QueuePartitionState part = parts.get((first + i) % parts.size());
      part.front().lease(step, grant);
      rotation = part.partition() + 1;
    }
  }

  private List<QueuePartitionState> stocked(QueueStep step) {
    List<QueuePartitionState> stocked = new ArrayList<>();
    for (QueuePartitionState part : shard.parts()) {
      if (part.front().hasRecord(step)) {
        stocked.add(part);
      }
    }
    return stocked;
  }

  /** An upper bound on the records that can be leased. */
  private static long ready(List<QueuePartitionState> parts) {
    long ready = 0;
    for (QueuePartitionState part : parts) {
      ready += part.readyBehind() + Math.max(0, part.log().end() - part.next());
    }
    return ready;
  }

  private boolean isTaker(QueueStep step, LeaseCall call) {
    return call.recordsMax() > 0 && mayLease(step, call);
  }

  private boolean isAvailable(QueueStep step, LeaseCall call, List<QueuePartitionState> stocked) {
    return !stocked.isEmpty()
        && mayLease(step, call)
        && (call.readsAll() || stocked.stream().anyMatch(call::reads));
  }

  private boolean mayLease(QueueStep step, LeaseCall call) {
    return !isAbandoned(call) && shard.holders().mayLease(step.rules(), call.holder());
  }

  /** True if the call's holder has timed out. */
  private boolean isAbandoned(LeaseCall call) {
    return !call.holder().isEmpty() && !shard.holders().contains(call.holder());
  }
}
