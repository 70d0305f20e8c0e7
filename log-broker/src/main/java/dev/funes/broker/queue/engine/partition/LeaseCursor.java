package dev.funes.broker.queue.engine.partition;

import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.rows.HolderNames;
import dev.funes.broker.queue.engine.rows.RecordTraits;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.step.RecordRules;
import dev.funes.broker.queue.engine.step.UnreadDelays;
import dev.funes.proto.v1.DeadLetterReason;
import dev.funes.record.LogRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides which record of a partition is leased next, or dropped at a length limit, by choosing
 * among the cursors of its priority levels. Not thread-safe.
 */
public final class LeaseCursor {
  private static final long UNREADABLE_RETRY_MILLIS = 500;

  /** With fair priorities, the last of this many records is the older one of the two levels. */
  private static final int FAIR_TURNS = 3;

  private final QueuePartitionState state;
  private final BacklogCounter backlog;
  private final PriorityScan scan;
  private final KeyBatches batches;
  private final LevelCursor base;

  /** The levels above 0. */
  private final Map<Integer, LevelCursor> cursors = new HashMap<>();

  /** Null unless the queue has had a selector lately. */
  private @Nullable SelectorCandidates candidates;

  private @Nullable String problem;
  private long retryMillis;
  private long surveyRetryMillis = Long.MIN_VALUE;
  private long generation;
  private long taken;
  private boolean paused;
  private boolean leasedInStep;

  LeaseCursor(QueuePartitionState state) {
    this.state = state;
    this.backlog = new BacklogCounter(state);
    this.scan = new PriorityScan(state);
    this.batches = new KeyBatches(state);
    this.base = new LevelCursor(state, backlog, 0);
  }

  @Nullable String problem() {
    return problem;
  }

  long readyBytes() {
    return backlog.readyBytes();
  }

  long unreadDelayed() {
    return backlog.unreadDelayed();
  }

  /** Finds the unread records that are not due. Returns false if it must continue later. */
  public boolean countDelayed(QueueStep step) {
    try {
      return paused || state.rewind().isClearing() || backlog.countAll(step);
    } catch (QueuePartitionLog.UnreadableException _) {
      return true; // The rest counts as ready, and a lease reports the problem.
    }
  }

  /** A paused cursor reads and leases nothing. */
  public void pause(boolean pause) {
    paused = pause;
  }

  /** After a purge, fair priorities start with the urgent records again, as in RabbitMQ. */
  public void restartTurns() {
    taken = 0;
  }

  /** Discards the cached reads, because the settings, the log or the next offset have changed. */
  void reset() {
    base.reset();
    cursors.values().forEach(LevelCursor::reset);
    backlog.reset();
  }

  /** Makes the queue pass an unread record that it selects. */
  public void cancelUnread(QueueStep step, long offset) {
    LogRecord record =
        offset < state.log().end()
            ? state.log().recordAt(offset, QueuePartitionLog.Cursor.BEHIND)
            : null;
    state.cancelled().addTombstone(offset);
    if (record != null) {
      RecordRules rules = step.rules();
      backlog.passed(offset, rules.traits(record), UnreadDelays.readyMillis(rules, record));
      cursor(rules.level(record)).reset();
    }
  }

  /** The times to live may have changed. */
  public void settingsChanged() {
    reset();
    if (candidates != null) {
      candidates.reset();
    }
  }

  /**
   * Removes the records that must not be leased, whether or not the partition has consumers.
   *
   * @param credit the number of records that waiting consumers will take in this step
   */
  public void removeIneligible(QueueStep step, long credit) {
    var _ =
        guarded(
            step,
            () -> {
              noticeLosses();
              if (candidates != null) {
                candidates.removeExpired(step);
              }
              if (step.rules().hasPriorities()) {
                survey(step, scan::proceed);
              }
              for (int level = levelBelow(step, RecordTraits.LEVELS);
                  level >= 0;
                  level = levelBelow(step, level)) {
                cursor(level).removeIneligible(step);
              }
              survey(step, backlog::measure);
              limitLength(step, credit);
              survey(step, state.priorities()::recount);
              return true;
            });
  }

  /**
   * Ends a step. False if an append need not cause a step, because it would only lengthen the
   * backlog.
   */
  public boolean awaitsAppend(QueueStep step) {
    leasedInStep = false;
    if (candidates != null) {
      candidates.endStep(step);
    }
    return step.rules().hasLengthLimit()
        || (step.rules().hasPriorities() ? scan.awaitsAppend(step) : base.unread().head() == null);
  }

  /**
   * True if the partition has a record for any consumer.
   *
   * @param searches true to start a search behind blocked keys, on behalf of a consumer
   */
  public boolean hasRecord(QueueStep step, boolean searches) {
    forKeyedLevels(
        step,
        (level, unread) -> {
          if (!searches || (!leasedInStep && state.window().firstEligible(level) == null)) {
            unread.setDemand(searches);
          }
        });
    return guarded(step, () -> leasable(step, LevelCursor.ANYONE) != null);
  }

  /** True if a message group of the holder has another record. */
  public boolean hasFollower(QueueStep step, String holder) {
    if (problem != null || !state.window().keys().hasGroups()) {
      return false;
    }
    admitFollowers(step, holder);
    for (int level = levelBelow(step, RecordTraits.LEVELS);
        level >= 0;
        level = levelBelow(step, level)) {
      if (cursor(level).follower(step, holder) != null) {
        return true;
      }
    }
    return false;
  }

  /** In a fair queue, searches behind the backlogs of keys for the records of other keys. */
  public void passBacklogs(QueueStep step, int recordsMax) {
    if (step.rules().settings().getFair()) {
      var _ =
          guarded(
              step,
              () -> {
                forKeyedLevels(
                    step, (_, unread) -> survey(step, _ -> unread.passBacklogs(step, recordsMax)));
                return true;
              });
    }
  }

  /** Leases records until the grant is full or the partition has none. */
  public void lease(QueueStep step, LeaseGrant grant) {
    int before = grant.deliveries().size();
    var _ =
        guarded(
            step,
            () -> {
              if (grant.batchesKeys() && step.rules().settings().getOrderedByKey()) {
                batches.readAhead(step, base.unread());
              }
              boolean more = true;
              while (more
                  && grant.hasCapacity()
                  && (KeyBatches.mustContinue(grant) || step.hasBudget())
                  && step.hasDeliveryCapacity()) {
                more = leaseOne(step, grant);
              }
              return true;
            });
    if (grant.deliveries().size() > before) {
      batches.granted();
      leasedInStep = true;
      boolean isUnmet = grant.hasCapacity() && !hasFollower(step, grant.holder());
      forKeyedLevels(step, (_, unread) -> unread.setDemand(isUnmet));
    }
    grant.endPartition();
  }

  public boolean hasMatch(QueueStep step, ActiveSelector selector, String holder) {
    return guarded(
        step, () -> !scan.delaysLeases(step) && search(selector).hasRecord(step, holder));
  }

  /** Like {@link #lease}, for a consumer with a selector. */
  public void leaseMatches(QueueStep step, ActiveSelector selector, LeaseGrant grant) {
    var _ =
        guarded(
            step,
            () -> {
              if (!scan.delaysLeases(step)) {
                search(selector).lease(step, grant);
              }
              return true;
            });
    grant.endPartition();
  }

  /** Continues a selector's search beyond the share that it has while records are leased. */
  public void continueSearch(QueueStep step, ActiveSelector selector, String holder) {
    var _ = guarded(step, () -> !scan.delaysLeases(step) && search(selector).proceed(step, holder));
  }

  /** Reads records that may precede a selector's best match, and returns their number. */
  int readAhead(QueueStep step, @Nullable UnsettledRange best) {
    int lowest = best == null ? 0 : best.traits().level();
    for (int level = levelBelow(step, RecordTraits.LEVELS);
        level >= lowest;
        level = levelBelow(step, level)) {
      int records =
          cursor(level)
              .readAhead(step, best == null || level > lowest ? LevelCursor.NONE : best.place());
      if (records > 0) {
        return records;
      }
    }
    return 0;
  }

  public void endSelection() {
    candidates = null;
    state.window().setListener(null);
    state.passed().setListener(null);
  }

  private SelectorSearch search(ActiveSelector selector) {
    if (candidates == null) {
      candidates = new SelectorCandidates(state);
      state.window().setListener(candidates);
      state.passed().setListener(candidates.changes());
    }
    return selector.searchIn(state, candidates);
  }

  /** Runs work that reads the log. An unreadable batch is retried later, never skipped. */
  private boolean guarded(QueueStep step, BooleanSupplier work) {
    if (paused) {
      step.postpone(0); // The partition is not empty, so lease calls wait.
      return false;
    }
    if (state.rewind().isClearing()) {
      return false;
    }
    if (problem == null || step.elapsedMillis() >= retryMillis) {
      String previous = problem;
      try {
        problem = null;
        return work.getAsBoolean();
      } catch (QueuePartitionLog.UnreadableException e) {
        if (e.isLoading() && previous == null) {
          step.postpone(UNREADABLE_RETRY_MILLIS);
          return false;
        }
        // During an outage of the store, the last failure says more than the next attempt.
        problem = e.isLoading() ? previous : e.getMessage();
        retryMillis = step.elapsedMillis() + UNREADABLE_RETRY_MILLIS;
      }
    }
    step.wakeIn(retryMillis - step.elapsedMillis());
    return false;
  }

  /**
   * Runs work that reads ahead of the cursors. A batch that it cannot read does not hold up the
   * records before it.
   */
  private void survey(QueueStep step, Consumer<QueueStep> work) {
    if (hasKnownBacklog() && step.elapsedMillis() < surveyRetryMillis) {
      step.wakeIn(surveyRetryMillis - step.elapsedMillis());
      return;
    }
    try {
      work.accept(step);
    } catch (QueuePartitionLog.UnreadableException e) {
      if (!hasKnownBacklog()) {
        throw e;
      }
      surveyRetryMillis = step.elapsedMillis() + (e.isLoading() ? 0 : UNREADABLE_RETRY_MILLIS);
      step.wakeIn(UNREADABLE_RETRY_MILLIS);
    }
  }

  private boolean hasKnownBacklog() {
    return !state.priorities().spans().isEmpty() || base.unread().head() != null;
  }

  private void noticeLosses() {
    state.passRemoved();
    if (generation != state.log().generation()) {
      generation = state.log().generation();
      state.priorities().compacted();
      reset();
    }
  }

  private boolean leaseOne(QueueStep step, LeaseGrant grant) {
    if (batches.leaseSuccessor(step, grant)) {
      return true;
    }
    LevelCursor cursor = leasable(step, grant.holder());
    if (cursor == null) {
      return batches.leaseSuccessor(step, grant); // The search may have passed one.
    }
    int before = grant.deliveries().size();
    boolean takesTurn = !cursor.isRequeued();
    cursor.lease(step, grant);
    taken += takesTurn ? grant.deliveries().size() - before : 0;
    return true;
  }

  private void admitFollowers(QueueStep step, String holder) {
    if (!state.passed().isEmpty() && HolderNames.isConsumer(holder)) {
      state.passed().repair();
      state.passed().admitFollowers(step, true);
      state.passed().admitFollower(step, holder);
    }
  }

  private @Nullable LevelCursor leasable(QueueStep step, String holder) {
    if (state.window().keys().hasGroups()) {
      admitFollowers(step, holder);
    }
    return choose(step, cursor -> cursor.leasable(step, holder));
  }

  /** Returns the level whose turn it is, among those for which the function finds an offset. */
  private @Nullable LevelCursor choose(QueueStep step, ToLongFunction<LevelCursor> first) {
    if (scan.delaysLeases(step)) {
      return null;
    }
    for (int level = levelBelow(step, RecordTraits.LEVELS);
        level >= 0;
        level = levelBelow(step, level)) {
      LevelCursor cursor = cursor(level);
      long offset = first.applyAsLong(cursor);
      if (offset == LevelCursor.NONE) {
        if (level > 0 && (cursor.awaitsRoom() || !step.hasBudget())) {
          return null; // The level may have a record that the search has not reached.
        }
      } else if (level > 0
          && step.rules().settings().getFairPriorities()
          && !cursor.isRequeued()
          && (base.isRequeued() || taken % FAIR_TURNS == FAIR_TURNS - 1)) {
        long normal = first.applyAsLong(base);
        if (normal < (base.isRequeued() ? LevelCursor.NONE : offset)) {
          return base;
        }
        if (base.awaitsRoom() || !step.hasBudget()) {
          return null;
        }
        // The second search may have filled the window, or noticed a trim.
        if (first.applyAsLong(cursor) != LevelCursor.NONE) {
          return cursor;
        }
      } else {
        return cursor;
      }
    }
    return null;
  }

  /**
   * Returns the next lower level that may have a ready record. Level 0 always may, and -1 follows
   * it.
   */
  private int levelBelow(QueueStep step, int level) {
    if (level == 0) {
      return -1;
    }
    int keyed = step.rules().keyedLevel();
    int below = Math.max(state.priorities().spans().levelBelow(level), keyed < level ? keyed : 0);
    below =
        Math.max(
            below, Math.max(state.window().levelBelow(level), state.waiting().levelBelow(level)));
    return Math.max(
        below,
        Math.max(
            state.window().keys().levelBelow(level), state.passed().counts().levelBelow(level)));
  }

  private void forKeyedLevels(QueueStep step, BiConsumer<Integer, UnreadCursor> action) {
    if (!step.rules().hasKeys(step.rules().keyedLevel())) {
      return;
    }
    for (int level = levelBelow(step, RecordTraits.LEVELS);
        level >= 0;
        level = levelBelow(step, level)) {
      if (step.rules().hasKeys(level)) {
        action.accept(level, cursor(level).unread());
      }
    }
  }

  private LevelCursor cursor(int level) {
    return level == 0
        ? base
        : cursors.computeIfAbsent(level, _ -> new LevelCursor(state, backlog, level));
  }

  /** Makes dead letters of the first ready records while there are too many. */
  private void limitLength(QueueStep step, long credit) {
    RecordRules rules = step.rules();
    if (!rules.dropsHead()) {
      return;
    }
    // Where records differ in size or priority, it matters which ones the consumers take, so they
    // go first.
    if ((rules.limitsBytes() || rules.hasPriorities())
        && step.hasWaitingConsumer()
        && leasable(step, LevelCursor.ANYONE) != null) {
      return;
    }
    while (backlog.exceeds(step, credit) && step.hasBudget()) {
      LevelCursor cursor = choose(step, each -> each.oldest(step));
      if (cursor == null || !backlog.exceeds(step, credit)) {
        return; // The search may have removed expired records.
      }
      step.countRead(0);
      taken++;
      state.deadLetter(
          step, cursor.takeOldest(step), DeadLetterReason.DEAD_LETTER_REASON_LENGTH_LIMIT, "");
      cursor.removeIneligible(step);
    }
  }
}
