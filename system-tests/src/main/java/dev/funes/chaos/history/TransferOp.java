package dev.funes.chaos.history;

import java.util.List;

/** An event of the workload that moves messages between queues in transactions. */
public sealed interface TransferOp extends WorkloadEvent {
  /** JMS clients move each message from here to {@link #COPIES} and {@link #MIDDLE}. */
  String SOURCE = "chaos-transfer-source";

  String COPIES = "chaos-transfer-copies";

  /** Native clients move each message from here to {@link #RESULTS}. */
  String MIDDLE = "chaos-transfer-middle";

  String RESULTS = "chaos-transfer-results";

  /** In the order in which they empty. */
  List<String> QUEUES = List.of(SOURCE, COPIES, MIDDLE, RESULTS);

  /** Recorded before a message is sent to the source. */
  record Offered(long nanos, long id) implements TransferOp {}

  /** The source has confirmed a message. */
  record Stored(long nanos, long id) implements TransferOp {}

  /** A delivery from one of the two final queues. It is repeated if its ack is lost. */
  record Arrived(long nanos, String queue, long id, int partition, long offset)
      implements TransferOp {}

  /** At the end, the queue had no record in any state. */
  record Emptied(long nanos, String queue) implements TransferOp {}
}
