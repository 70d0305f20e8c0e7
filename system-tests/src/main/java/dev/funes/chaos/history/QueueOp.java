package dev.funes.chaos.history;

/** An event of the queue workload. Records are named by ids that are unique in a run. */
public sealed interface QueueOp extends WorkloadEvent {
  /** The offset and lease id of a delivery over AMQP, which has neither. */
  long UNKNOWN = -1;

  /** The queues of the workload. */
  enum Queue {
    /** Has delayed records and dead letters. */
    WORK("chaos-work"),
    /** Is ordered by key. */
    ORDERED("chaos-ordered"),
    /** Is bound to an exchange, and used only by AMQP 0-9-1 clients. Has delays and expiry. */
    AMQP("chaos-amqp"),
    /** Is used only by AMQP 1.0 clients. */
    AMQP10("chaos-amqp10");

    private final String queueName;

    Queue(String queueName) {
      this.queueName = queueName;
    }

    /** False if its clients see no lease ids. */
    public boolean isNative() {
      return this == WORK || this == ORDERED;
    }

    public String queueName() {
      return queueName;
    }
  }

  /** What a consumer does with a delivery. */
  enum Action {
    ACK,
    NACK,
    REJECT
  }

  /** The first event. */
  record Plan(long nanos, long leaseMillis) implements QueueOp {}

  /** Recorded before a record is sent. */
  record Send(long nanos, Queue queue, long id, int key) implements QueueOp {}

  /** Recorded before a record is sent that must not be delivered for this long. */
  record Delayed(long nanos, long id, long millis) implements QueueOp {}

  /** A record was acknowledged to its producer. */
  record Confirmed(long nanos, long id) implements QueueOp {}

  /** A consumer got a record. */
  record Delivered(
      long nanos, String holder, long id, long offset, long lease, boolean first, boolean intact)
      implements QueueOp {}

  /** Recorded before a consumer settles a delivery. */
  record Settling(long nanos, long id, long lease, Action action) implements QueueOp {}

  /** The cluster confirmed an ack. */
  record AckConfirmed(long nanos, long id) implements QueueOp {}

  /** Recorded before a consumer closes, which releases its leases. */
  record Left(long nanos, String holder) implements QueueOp {}

  /** A queue's figures after its consumers had time to empty it. */
  record Ending(long nanos, Queue queue, long unsettled, long lost) implements QueueOp {}
}
