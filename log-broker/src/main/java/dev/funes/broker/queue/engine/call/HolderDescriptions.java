package dev.funes.broker.queue.engine.call;

import dev.funes.broker.ConsumerNames;
import dev.funes.broker.queue.engine.machine.LeaseHolders;
import dev.funes.broker.queue.engine.machine.QueueStateMachine;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.HolderNames;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.cluster.QueueTimeLimits;
import dev.funes.proto.v1.ConsumerDetails;
import dev.funes.proto.v1.DescribePartsResponse;
import dev.funes.proto.v1.QueueConsumerState;
import dev.funes.proto.v1.QueueRecordState;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Tells who the holders of a queue are, and what they hold. It reads no record. */
final class HolderDescriptions {
  private static final int HELD_MAX = 5;

  private HolderDescriptions() {}

  /**
   * Completes the consumers of a description, and adds the other holders.
   *
   * @param leased the number of records of each holder
   */
  static void addTo(
      DescribePartsResponse.Parts.Builder parts,
      QueueStateMachine machine,
      Map<String, Integer> leased) {
    LeaseHolders holders = machine.holders();
    Set<String> asking = machine.waiters().askingHolders();
    for (QueueConsumerState.Builder each : parts.getConsumersBuilderList()) {
      each.setAsking(asking.contains(each.getHolder()));
      each.setWithheld(
          each.getAsking()
              ? machine.isolated().isWithheld(each.getHolder())
              : machine.isolated().wasWithheld(each.getHolder()));
    }
    new TreeSet<>(leased.keySet())
        .stream()
            .filter(name -> HolderNames.isConsumer(name) && !holders.isSubscribed(name))
            .limit(DescribeCall.CONSUMERS_MAX)
            .forEach(name ->
                parts
                    .addOtherHoldersBuilder()
                    .setHolder(name)
                    .setLeased(leased.getOrDefault(name, 0)));

    Map<String, QueueConsumerState.Builder> listed = new HashMap<>();
    parts.getConsumersBuilderList().forEach(each -> listed.put(each.getHolder(), each));
    parts.getOtherHoldersBuilderList().forEach(each -> listed.put(each.getHolder(), each));
    listed.forEach((name, each) -> {
      ConsumerDetails details = holders.details(name);
      if (details != null) {
        each.setDetails(details);
      }
    });
    listed.values().removeIf(each -> each.getLeased() == 0);
    machine.partitions().forEach(state -> addHeld(state, listed));
  }

  /** Removes the holders that have all their positions from the map. */
  private static void addHeld(
      QueuePartitionState state, Map<String, QueueConsumerState.Builder> incomplete) {
    for (UnsettledRange range : state.window().from(0)) {
      if (incomplete.isEmpty()) {
        return;
      }
      QueueConsumerState.Builder holder =
          range.state() == UnsettledRange.State.LEASED ? incomplete.get(range.holder()) : null;
      if (holder != null && !add(state, range, holder)) {
        incomplete.remove(range.holder());
      }
    }
    if (state.passed().counts().leased() > 0) {
      incomplete.values().removeIf(holder -> !addPassed(state, holder));
    }
  }

  /** Returns true if the holder needs more positions. */
  private static boolean addPassed(QueuePartitionState state, QueueConsumerState.Builder holder) {
    for (UnsettledRange range = state.passed().firstLease(holder.getHolder(), 0);
        range != null;
        range = state.passed().firstLease(holder.getHolder(), range.leaseId())) {
      if (!add(state, range, holder)) {
        return false;
      }
    }
    return true;
  }

  private static boolean add(
      QueuePartitionState state, UnsettledRange range, QueueConsumerState.Builder holder) {
    long wanted = Math.min(HELD_MAX, holder.getLeased());
    for (long at = range.from(); at < range.to() && holder.getHeldCount() < wanted; at++) {
      holder.addHeldBuilder().setPartition(state.partition()).setOffset(at);
    }
    return holder.getHeldCount() < wanted;
  }

  /**
   * Names the client that has a record. If its listener enforces a consumer timeout, the stored
   * deadline is only a bound, and the timeout replaces it.
   */
  static QueueRecordState explain(QueueRecordState state, LeaseHolders holders, QueueStep step) {
    ConsumerDetails details = holders.details(state.getHolder());
    if (details == null || !state.hasUntilMillis()) {
      return state;
    }
    String explanation = "its consumer is " + ConsumerNames.of(state.getHolder(), details);
    QueueRecordState.Builder explained = state.toBuilder();
    if (details.hasTimeoutMillis()) {
      long leasedMillis = state.getUntilMillis() - QueueTimeLimits.LEASE_MILLIS_MAX;
      long timeoutMillis = Math.min(details.getTimeoutMillis(), QueueTimeLimits.LEASE_MILLIS_MAX);
      if (timeoutMillis > 0 && leasedMillis + timeoutMillis > step.nowMillis()) {
        explained.setUntilMillis(leasedMillis + timeoutMillis);
      } else {
        explained.clearUntilMillis();
      }
      explanation +=
          "; the consumer timeout ends the lease, and starts again when the client settles an earlier message";
    }
    return explained.setExplanation(explanation).build();
  }
}
