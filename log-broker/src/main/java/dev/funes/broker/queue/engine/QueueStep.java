package dev.funes.broker.queue.engine;

import java.util.List;

/**
 * One step of a state machine: its inputs, its budget and its results other than rows. A step has a
 * few phases, each with its own budget, so that one kind of work cannot starve another.
 */
final class QueueStep {
  /** How many records an operation may change between two checks of the budget. */
  static final int SLICE_RECORDS = 128;

  static final long NO_WAKE = Long.MAX_VALUE;

  private static final int PHASE_ROW_BYTES = 80 << 10;
  private static final int PHASE_READ_BYTES = 16 << 20;

  private static final int READ_OVERHEAD_BYTES = 512;
  private static final int PHASE_DELIVERY_BYTES = 4 << 20;

  /** How often a step is repeated while other queues use the node's memory. */
  private static final long SHORTAGE_RETRY_MILLIS = 50;

  /**
   * The node's clocks and limits at the start of a step.
   *
   * @param nowMillis the wall clock, for times that are stored
   * @param elapsedMillis a monotonic clock, for timeouts
   * @param stopwatch limits the time of each phase
   * @param windowRoom how many records the windows of the node may still take
   * @param deliveryRoom how many bytes of records the node may still hold for responses
   */
  record Inputs(
      long nowMillis,
      long elapsedMillis,
      PhaseTimer stopwatch,
      long windowRoom,
      long deliveryRoom,
      int featureLevel) {}

  private final Inputs inputs;
  private final RecordRules rules;
  private final RowDraft rows;
  private final List<QueueCall<?>> answered;
  private long phaseRowBytes;
  private long phaseReadBytes;
  private long phaseDeliveryBytes;
  private long windowRecords;
  private long deliveryBytes;
  private long wakeMillis = NO_WAKE;
  private boolean unfinished;
  private boolean urgentHeads;

  QueueStep(Inputs inputs, RecordRules rules, RowDraft rows, List<QueueCall<?>> answered) {
    this.answered = answered;
    this.inputs = inputs;
    this.rules = rules;
    this.rows = rows;
  }

  long nowMillis() {
    return inputs.nowMillis();
  }

  long elapsedMillis() {
    return inputs.elapsedMillis();
  }

  boolean hasFeature(int level) {
    return inputs.featureLevel() >= level;
  }

  RecordRules rules() {
    return rules;
  }

  void beginPhase() {
    phaseRowBytes = rows.bytes();
    phaseReadBytes = 0;
    phaseDeliveryBytes = deliveryBytes;
    inputs.stopwatch().restart();
  }

  /** Call it only if there is work: a false result causes another step at once. */
  boolean hasBudget() {
    boolean spent =
        rows.bytes() - phaseRowBytes >= PHASE_ROW_BYTES
            || phaseReadBytes >= PHASE_READ_BYTES
            || inputs.stopwatch().isOver();
    if (spent) {
      postpone(0);
    }
    return !spent;
  }

  /** Counts a record or row that was examined. */
  void countRead(int bytes) {
    phaseReadBytes += READ_OVERHEAD_BYTES + bytes;
    inputs.stopwatch().countRead();
  }

  /** Returns how many more records the node allows in this state machine's windows. */
  long windowRoom() {
    long room = inputs.windowRoom() - windowRecords;
    if (room <= 0) {
      wakeIn(SHORTAGE_RETRY_MILLIS);
    }
    return room;
  }

  void countWindowRecord() {
    windowRecords++;
  }

  boolean hasDeliveryRoom() {
    if (deliveryBytes - phaseDeliveryBytes < PHASE_DELIVERY_BYTES
        && deliveryBytes < inputs.deliveryRoom()) {
      return true;
    }
    postpone(deliveryBytes > 0 ? 0 : SHORTAGE_RETRY_MILLIS);
    return false;
  }

  void countDelivery(int bytes) {
    deliveryBytes += bytes;
  }

  long deliveryBytes() {
    return deliveryBytes;
  }

  /** True if the step has left work undone, so that an empty result may be wrong. */
  boolean isUnfinished() {
    return unfinished;
  }

  /**
   * Makes the step store the progress of every partition, even if only its next offset has changed.
   */
  void storeHeads() {
    urgentHeads = true;
  }

  boolean storesHeads() {
    return urgentHeads;
  }

  /** Asks for a step at a time of the wall clock. */
  void wakeAt(long millis) {
    if (millis != RecordRules.NEVER) {
      wakeIn(millis - nowMillis());
    }
  }

  void wakeIn(long millis) {
    wakeMillis = Math.min(wakeMillis, Math.max(0, millis));
  }

  /** How long after its start the step wants to be followed by another, or {@link #NO_WAKE}. */
  long wakeMillis() {
    return wakeMillis;
  }

  /** Sets the response that the caller gets once this step is applied. */
  <T> void answer(QueueCall<T> call, T response) {
    call.prepare(response);
    answered.add(call);
  }

  /** Leaves work for a later step. */
  void postpone(long millis) {
    unfinished = true;
    wakeIn(millis);
  }
}
