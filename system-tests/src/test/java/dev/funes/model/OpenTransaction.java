package dev.funes.model;

import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import java.time.Duration;
import java.util.Map;

/** A transaction of the native or the Kafka producer. It stays open across restarts. */
record OpenTransaction(Write write, Runnable commit, Runnable abort, Runnable close) {
  static final String ID = "model";

  interface Write {
    void send(String topic, Message message) throws Exception;
  }

  static OpenTransaction begin(Clients clients, Protocol protocol) {
    Duration timeout = TransactionalProducer.TIMEOUT_MAX;
    if (protocol == Protocol.KAFKA) {
      var producer =
          clients.newKafkaProducer(
              Map.of("transactional.id", ID, "transaction.timeout.ms", (int) timeout.toMillis()));
      producer.initTransactions();
      producer.beginTransaction();
      return new OpenTransaction(
          (topic, message) -> Protocol.sendKafka(producer, clients, topic, message),
          producer::commitTransaction,
          producer::abortTransaction,
          () -> producer.close(Duration.ZERO));
    }
    var producer = TransactionalProducer.open(clients.config(), ID, timeout);
    Transaction transaction = producer.begin();
    return new OpenTransaction(
        (topic, message) -> transaction.send(Protocol.nativeRecord(clients, topic, message)).get(),
        transaction::commit,
        transaction::abort,
        producer::close);
  }
}
