package dev.funes.broker.queue.engine.step;

import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.log.RecordSizes;
import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.broker.queue.engine.rows.RowKeys;
import dev.funes.record.LogRecord;
import dev.funes.time.Moment;

/**
 * One step of a state machine: its inputs, its budget and its results other than rows. A step has a
 * few phases, each with its own budget, so that one kind of work cannot starve another.
 */
public final class QueueStep {
  /** How many records an operation may change between two checks of the budget. */
  public static final int SLICE_RECORDS = 128;

  /** The capacity of the node that large windows leave to small ones. */
  public static final int NODE_RESERVE_RECORDS = 50_000;

  public static final long NO_WAKE = Long.MAX_VALUE;

  private static final int PHASE_ROW_BYTES = 80 << 10;
  private static final int PHASE_READ_BYTES = 16 << 20;

  private static final int READ_OVERHEAD_BYTES = 512;
  private static final int PHASE_DELIVERY_BYTES = 4 << 20;

  /** How often a step is repeated while other queues use the node's memory. */
  private static final long SHORTAGE_RETRY_MILLIS = 50;

  /**
   * The node's clocks and limits at the start of a step.
   *
   * @param time cluster time, for times that are stored
   * @param elapsedMillis a monotonic clock, for timeouts
   * @param phaseTimer limits the time of each phase
   * @param windowCapacity how many records the windows of the node may still take
   * @param deliveryCapacity how many bytes of records the node may still hold for responses
   */
  public record Inputs(
      Moment time,
      long elapsedMillis,
      PhaseTimer phaseTimer,
      long windowCapacity,
      long deliveryCapacity) {}

  private final Inputs inputs;
  private final RecordRules rules;
  private final RowDraft rows;
  private long phaseRowBytes;
  private long phaseReadBytes;
  private long phaseDeliveryBytes;
  private long windowRecords;
  private long deliveryBytes;
  private long wakeMillis = NO_WAKE;
  private boolean unfinished;
  private boolean waitingConsumer;
  private boolean startingConsumer;
  private long creditSinceMillis = RecordRules.NEVER;
  private boolean progressWriteRequired;

  public QueueStep(Inputs inputs, RecordRules rules, RowDraft rows) {
    this.inputs = inputs;
    this.rules = rules;
    this.rows = rows;
  }

  /** The time with which deadlines are compared, and from which leases and retries count. */
  public long nowMillis() {
    return inputs.time().expiryMillis();
  }

  public Moment time() {
    return inputs.time();
  }

  /** True if a record with this timestamp counts its times from its arrival instead. */
  public boolean distrusts(long timestampMillis) {
    return time().isAhead(timestampMillis);
  }

  public long elapsedMillis() {
    return inputs.elapsedMillis();
  }

  public RecordRules rules() {
    return rules;
  }

  /** True if a consumer was waiting before this step, and still has room. */
  public boolean hasWaitingConsumer() {
    return waitingConsumer;
  }

  public void setWaitingConsumer(boolean waiting) {
    waitingConsumer = waiting;
  }

  /** Since when a consumer has had unused credit without interruption; NEVER if none has any. */
  public long creditSinceMillis() {
    return creditSinceMillis;
  }

  /** True if a consumer has subscribed, and is about to ask for records. */
  boolean hasStartingConsumer() {
    return startingConsumer;
  }

  public void setCredit(long sinceMillis, boolean starting) {
    creditSinceMillis = sinceMillis;
    startingConsumer = starting;
  }

  public void beginPhase() {
    phaseRowBytes = rows.bytes();
    phaseReadBytes = 0;
    phaseDeliveryBytes = deliveryBytes;
    inputs.phaseTimer().restart();
  }

  /** Call it only if there is work: a false result causes another step at once. */
  public boolean hasBudget() {
    boolean spent =
        rows.bytes() - phaseRowBytes >= PHASE_ROW_BYTES
            || phaseReadBytes >= PHASE_READ_BYTES
            || inputs.phaseTimer().isOver();
    if (spent) {
      postpone(0);
    }
    return !spent;
  }

  /** Reads a log at the expense of the budget. */
  public QueuePartitionLog.Found read(
      QueuePartitionLog log, long offset, QueuePartitionLog.Cursor cursor) {
    QueuePartitionLog.Found found = log.read(offset, cursor);
    LogRecord record = found.record();
    countRead(record == null ? RecordSizes.GAP_BYTES : RecordSizes.bytes(record));
    return found;
  }

  /** Counts a record or row that was examined. */
  public void countRead(int bytes) {
    phaseReadBytes += READ_OVERHEAD_BYTES + bytes;
    inputs.phaseTimer().countRead();
  }

  /**
   * Returns how many more records the node allows in this state machine's windows, if some must
   * remain for others.
   */
  public long windowCapacity(long reserved) {
    long capacity = inputs.windowCapacity() - windowRecords - reserved;
    if (capacity <= 0) {
      wakeIn(SHORTAGE_RETRY_MILLIS);
    }
    return capacity;
  }

  /** True while the windows of the node have well over their reserve left. */
  public boolean hasSpareMemory() {
    return inputs.windowCapacity() - windowRecords > 2L * NODE_RESERVE_RECORDS;
  }

  public void countWindowRecord() {
    windowRecords++;
  }

  public void countWindowRecords(int records) {
    windowRecords += records;
  }

  public boolean hasDeliveryCapacity() {
    if (deliveryBytes - phaseDeliveryBytes < PHASE_DELIVERY_BYTES
        && deliveryBytes < inputs.deliveryCapacity()) {
      return true;
    }
    postpone(deliveryBytes > 0 ? 0 : SHORTAGE_RETRY_MILLIS);
    return false;
  }

  public void countDelivery(int bytes) {
    deliveryBytes += bytes;
  }

  public long deliveryBytes() {
    return deliveryBytes;
  }

  /** True if the step has left work undone, so that an empty result may be wrong. */
  public boolean isUnfinished() {
    return unfinished;
  }

  /**
   * Makes the step store the progress of every partition, even if only its next offset has changed.
   */
  public void requireProgressWrite() {
    progressWriteRequired = true;
  }

  /** Makes the step a Raft command even if no row changes. */
  public void requireCommit() {
    rows.delete(RowKeys.unused());
  }

  public boolean requiresProgressWrite() {
    return progressWriteRequired;
  }

  /** Asks for a step when {@link #nowMillis} reaches a time. */
  public void wakeAt(long millis) {
    if (millis != RecordRules.NEVER) {
      wakeIn(millis - nowMillis());
    }
  }

  public void wakeIn(long millis) {
    wakeMillis = Math.min(wakeMillis, Math.max(0, millis));
  }

  /** How long after its start the step wants to be followed by another, or {@link #NO_WAKE}. */
  public long wakeMillis() {
    return wakeMillis;
  }

  /** Leaves work for a later step. */
  public void postpone(long millis) {
    unfinished = true;
    wakeIn(millis);
  }
}
