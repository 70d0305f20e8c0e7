package dev.funes.chaos.workload;

/** The client libraries that the keyed workloads use. */
enum ClientKind {
  NATIVE("native"),
  KAFKA("kafka");

  private final String label;

  ClientKind(String label) {
    this.label = label;
  }

  String label() {
    return label;
  }

  KeyedSender producer(KeyedRun run, String name) {
    return this == KAFKA ? new KafkaKeyedProducer(run, name, null) : NativeKeyedProducer.plain(run);
  }

  /** Takes the transactional id over. */
  TransactionalWriter transactor(KeyedRun run, String transactionalId) {
    return this == KAFKA
        ? new KafkaKeyedProducer(run, transactionalId, transactionalId)
        : new NativeKeyedProducer(run, transactionalId);
  }

  KeyedCursor cursor(KeyedRun run, String name) {
    return this == KAFKA ? new KafkaKeyedCursor(run, name) : new NativeKeyedCursor(run);
  }
}
