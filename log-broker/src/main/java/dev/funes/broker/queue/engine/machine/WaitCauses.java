package dev.funes.broker.queue.engine.machine;

import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.partition.ActiveSelector;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.HolderNames;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.window.KeyOrder;
import dev.funes.proto.v1.QueueWait;
import dev.funes.proto.v1.QueueWait.Cause;
import dev.funes.record.LogRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out why partitions give the waiting calls nothing. It changes nothing, and is valid in the
 * step that has just served those calls: what they could have taken is gone.
 */
public final class WaitCauses {
  /** How many ranges of the window, and as many passed ones, it examines in a partition. */
  private static final int SAMPLE_RANGES = 128;

  /** How many records it reads for selectors, and how many of those it tries, in all partitions. */
  private static final int READS_MAX = 64;

  private static final int SELECTORS_MAX = 64;

  private final QueueStep step;
  private int reads;

  private WaitCauses(QueueStep step) {
    this.step = step;
  }

  /** Returns the causes by partition. A partition without an idle caller or a cause is absent. */
  public static Map<Integer, QueueWait> of(QueueStateMachine machine, QueueStep step) {
    List<LeaseCall> idle =
        machine.waiters().calls().stream()
            .filter(call -> machine.holders().mayLease(step.rules(), call.holder()))
            .filter(call -> !machine.isolated().isWithheld(call.holder()))
            .toList();
    WaitCauses causes = new WaitCauses(step);
    Map<Integer, QueueWait> waits = new HashMap<>();
    for (QueuePartitionState state : machine.partitions()) {
      boolean mayHaveReady = state.readyBehind() > 0 || state.next() < state.log().end();
      List<LeaseCall> readers =
          mayHaveReady ? idle.stream().filter(call -> call.reads(state)).toList() : List.of();
      if (!readers.isEmpty()) {
        QueueWait wait =
            machine.waiters().permits().isExhausted() ? of(Cause.RATE) : causes.in(state, readers);
        if (wait != null) {
          waits.put(state.partition(), wait);
        }
      }
    }
    return waits;
  }

  private @Nullable QueueWait in(QueuePartitionState state, List<LeaseCall> idle) {
    boolean ordersKeys = step.rules().ordersKeys();
    if (step.isUnfinished()) {
      // A step also ends early when it has delivered all that it may.
      boolean searches =
          step.deliveryBytes() == 0 || ordersKeys || idle.stream().anyMatch(LeaseCall::isSelective);
      return searches ? of(Cause.SEARCHING) : null;
    }
    QueueWait ofKey = ordersKeys ? behindKey(state, idle) : null;
    if (ofKey != null) {
      return ofKey;
    }
    if (idle.stream().allMatch(LeaseCall::isSelective)) {
      return of(Cause.NO_MATCH);
    }
    boolean isFull = state.window().capacity(step) == 0;
    return isFull && step.deliveryBytes() == 0 ? of(Cause.WINDOW_FULL) : null;
  }

  /** Describes a record that an idle caller would take if its key allowed that. */
  private @Nullable QueueWait behindKey(QueuePartitionState state, List<LeaseCall> idle) {
    List<UnsettledRange> sample =
        Stream.concat(
                state.window().from(0).stream()
                    .filter(WaitCauses::isKeyedAndReady)
                    .limit(SAMPLE_RANGES),
                state.passed().from(0, SAMPLE_RANGES).stream().filter(WaitCauses::isKeyedAndReady))
            .toList();
    for (UnsettledRange range : sample) {
      QueueWait wait = obstacle(state, range);
      if (wait != null && isWanted(state, range, idle)) {
        return wait;
      }
    }
    return null;
  }

  private @Nullable QueueWait obstacle(QueuePartitionState state, UnsettledRange range) {
    QueueWait.Builder wait = QueueWait.newBuilder().setOffset(range.from());
    UnsettledRange lease = state.passed().decisiveLease(range.key());
    UnsettledRange first = firstUnleased(state, range.key());
    boolean follows = first != null && first.from() < range.from();
    if (first != null && follows && first.state() == UnsettledRange.State.DELAYED) {
      return wait.setCause(Cause.KEY_DELAYED)
          .setBlockingOffset(first.from())
          .setDelayMillis(Math.max(0, first.millis() - step.nowMillis()))
          .build();
    }
    if (lease != null) {
      return wait.setCause(Cause.KEY_LEASED)
          .setBlockingOffset(lease.from())
          .setHolder(HolderNames.isConsumer(lease.holder()) ? lease.holder() : "")
          .build();
    }
    String owner = state.owners().ownerOf(range.key());
    if (owner != null) {
      return wait.setCause(Cause.KEY_OWNED).setHolder(owner).build();
    }
    // In a message group, a selector passes the records that it does not match.
    return first != null && follows && !state.window().keys().hasGroups()
        ? wait.setCause(Cause.KEY_UNMATCHED).setBlockingOffset(first.from()).build()
        : null;
  }

  private static @Nullable UnsettledRange firstUnleased(QueuePartitionState state, long key) {
    KeyOrder keys = state.window().keys();
    UnsettledRange known = keys.unleasedFrom(key, 0);
    long earlier = state.passed().firstBefore(key, known);
    return earlier < 0 ? known : state.passed().at(earlier);
  }

  private boolean isWanted(QueuePartitionState state, UnsettledRange range, List<LeaseCall> idle) {
    Set<ActiveSelector> selectors = new HashSet<>();
    for (LeaseCall call : idle) {
      ActiveSelector selector = call.selector();
      if (selector == null) {
        return true;
      }
      if (selectors.size() < SELECTORS_MAX) {
        selectors.add(selector);
      }
    }
    try {
      LogRecord record =
          reads++ < READS_MAX
              ? state.log().recordAt(range.from(), QueuePartitionLog.Cursor.BEHIND)
              : null;
      return record != null
          && selectors.stream().anyMatch(each -> each.matches(record, range.counted()));
    } catch (QueuePartitionLog.UnreadableException e) {
      return false;
    }
  }

  private static boolean isKeyedAndReady(UnsettledRange range) {
    return range.key() != 0 && range.state() == UnsettledRange.State.READY;
  }

  private static QueueWait of(Cause cause) {
    return QueueWait.newBuilder().setCause(cause).build();
  }
}
