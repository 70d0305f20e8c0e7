package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.client.ClientConfig;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionAbortedException;
import dev.funes.client.TransactionalProducer;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** A transactional load on the topic {@code ledger}, whose partitions must always be equal. */
final class Ledger {
  static final int PARTITIONS = 4;

  private Ledger() {}

  /** Writes the numbers from 0 on to every partition, one number in each transaction. */
  static void write(ClientConfig config, AtomicInteger committed, AtomicBoolean stop) {
    try (var producer = TransactionalProducer.open(config, "bank")) {
      while (!stop.get()) {
        try (Transaction transaction = producer.begin()) {
          byte[] value = ("" + committed.get()).getBytes(UTF_8);
          for (int partition = 0; partition < PARTITIONS; partition++) {
            transaction.send(
                new ProducerRecord("ledger", partition, null, value, List.of(), ProducerRecord.NOW),
                (_, _) -> {});
          }
          transaction.commit();
          committed.incrementAndGet();
        } catch (TransactionAbortedException _) {
          // The next transaction writes the same number.
        }
      }
    }
  }
}
