package dev.funes.broker.queue.engine.partition;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.PlainRecords;
import dev.funes.broker.SelectorLanguage;
import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.log.RecordSizes;
import dev.funes.broker.queue.engine.rows.DropReason;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.step.RecordRules;
import dev.funes.broker.queue.engine.window.UnsettledWindow;
import dev.funes.proto.v1.DeadLetterReason;
import dev.funes.record.LogRecord;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The ready and delayed records of a window, while the queue has selectors (ADR 133). They are
 * numbered in the order in which they entered that state, so a search examines each once. Nothing
 * here is stored. Not thread-safe.
 */
final class SelectorCandidates implements UnsettledWindow.Listener {
  private static final long EXPIRY_MILLIS = 100;

  /** One record, until its state changes. */
  static final class Candidate {
    final long offset;
    final long number;

    /** Its index in the bit sets of searches. A later candidate reuses it. */
    final int slot;

    final int level;
    final long place;
    final long turn;
    boolean wasRead;
    int correlationHash;
    private long expiresMillis = RecordRules.NEVER;

    private Candidate(UnsettledRange range, long offset, long number, int slot) {
      this.offset = offset;
      this.number = number;
      this.slot = slot;
      this.level = range.traits().level();
      this.place = range.isBehind() ? range.place() : offset;
      this.turn = range.turn();
    }
  }

  private final QueuePartitionState state;
  private final Map<Long, Candidate> byOffset = new HashMap<>();
  private final NavigableMap<Long, Candidate> byNumber = new TreeMap<>();
  private final Map<Integer, Candidate> bySlot = new HashMap<>();
  private final BitSet usedSlots = new BitSet();
  private final NavigableSet<Candidate> expiring =
      new TreeSet<>(
          Comparator.<Candidate>comparingLong(each -> each.expiresMillis)
              .thenComparingLong(each -> each.offset));

  /** The selectors of one step share these. */
  private final Map<Candidate, SelectorLanguage.Fields> decoded = new HashMap<>();

  private final PassedChanges changes = new PassedChanges();
  private long lastNumber;

  SelectorCandidates(QueuePartitionState state) {
    this.state = state;
    state.window().from(0).forEach(this::added);
  }

  @Override
  public void added(UnsettledRange range) {
    if (range.state() == UnsettledRange.State.LEASED) {
      return;
    }
    changes.unleased(range);
    for (long offset = range.from(); offset < range.to(); offset++) {
      var candidate = new Candidate(range, offset, ++lastNumber, usedSlots.nextClearBit(0));
      usedSlots.set(candidate.slot);
      bySlot.put(candidate.slot, candidate);
      byOffset.put(offset, candidate);
      byNumber.put(candidate.number, candidate);
    }
  }

  @Override
  public void removed(UnsettledRange range) {
    if (range.state() == UnsettledRange.State.LEASED) {
      return;
    }
    for (long offset = range.from(); offset < range.to(); offset++) {
      Candidate candidate = requireNonNull(byOffset.remove(offset));
      usedSlots.clear(candidate.slot);
      bySlot.remove(candidate.slot);
      byNumber.remove(candidate.number);
      expiring.remove(candidate);
    }
  }

  /** The settings have changed, so every search examines all records again. */
  void reset() {
    state
        .window()
        .from(0)
        .forEach(range -> {
          removed(range);
          added(range);
        });
  }

  @Nullable Candidate after(long number) {
    Map.Entry<Long, Candidate> next = byNumber.higherEntry(number);
    return next == null ? null : next.getValue();
  }

  PassedChanges changes() {
    return changes;
  }

  Candidate at(long offset) {
    return requireNonNull(byOffset.get(offset));
  }

  @Nullable Candidate inSlot(int slot) {
    return bySlot.get(slot);
  }

  /** Returns null if the record has been removed instead. See {@link #read}. */
  SelectorLanguage.@Nullable Fields fields(
      QueueStep step, Candidate candidate, SelectorLanguage language) {
    SelectorLanguage.Fields fields = decoded.get(candidate);
    if (fields != null) {
      step.countRead(0);
      return fields;
    }
    LogRecord record = read(step, candidate);
    if (record == null) {
      return null;
    }
    fields = language.decode(PlainRecords.of(record), range(candidate).counted());
    candidate.wasRead = true;
    candidate.correlationHash = Objects.hashCode(fields.correlationId());
    decoded.put(candidate, fields);
    return fields;
  }

  /** Returns null after it has removed a record that is lost or expired. */
  @Nullable LogRecord read(QueueStep step, Candidate candidate) {
    LogRecord record = state.log().recordAt(candidate.offset, QueuePartitionLog.Cursor.BEHIND);
    step.countRead(record == null ? 0 : RecordSizes.bytes(record));
    if (record == null) {
      state.countLost(
          candidate.offset < state.log().start() ? DropReason.REMOVED : DropReason.COMPACTED,
          take(candidate).size());
      return null;
    }
    UnsettledRange range = range(candidate);
    if (!candidate.wasRead && range.state() == UnsettledRange.State.READY && !range.redriven()) {
      candidate.expiresMillis = state.times().expiry(step, record).millis();
      if (candidate.expiresMillis != RecordRules.NEVER) {
        expiring.add(candidate);
      }
    }
    return removeIfExpired(step, candidate) ? null : record;
  }

  UnsettledRange range(Candidate candidate) {
    return requireNonNull(state.window().at(candidate.offset));
  }

  UnsettledRange take(Candidate candidate) {
    return state.window().extract(range(candidate), candidate.offset, candidate.offset + 1);
  }

  /** Abandoned replies must not wait until they reach the front. */
  void removeExpired(QueueStep step) {
    while (!expiring.isEmpty()
        && expiring.first().expiresMillis <= step.nowMillis()
        && step.hasBudget()) {
      var _ = removeIfExpired(step, expiring.first());
    }
  }

  void endStep(QueueStep step) {
    decoded.clear();
    if (!expiring.isEmpty()) {
      // Not at once, because an unreadable log postpones the removal.
      step.wakeAt(Math.max(expiring.first().expiresMillis, step.nowMillis() + EXPIRY_MILLIS));
    }
  }

  private boolean removeIfExpired(QueueStep step, Candidate candidate) {
    boolean isExpired = candidate.expiresMillis <= step.nowMillis();
    if (isExpired) {
      state.deadLetter(step, take(candidate), DeadLetterReason.DEAD_LETTER_REASON_EXPIRED, "");
    }
    return isExpired;
  }
}
