package dev.funes.chaos.workload;

import dev.funes.client.Producer;
import dev.funes.client.RecordPosition;
import dev.funes.client.TopicPartition;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends keyed records in transactions of the Funes client. */
final class NativeKeyedProducer implements TransactionalWriter {
  private final TransactionalProducer producer;
  private @Nullable Transaction transaction;

  NativeKeyedProducer(KeyedRun run, String transactionalId) {
    producer =
        TransactionalProducer.open(
            run.nativeConfig().build(), transactionalId, KeyedRun.TRANSACTION_TIMEOUT);
  }

  /** A producer without transactions. */
  static KeyedSender plain(KeyedRun run) {
    Producer plain = Producer.open(run.nativeConfig().build());
    return new KeyedSender() {
      @Override
      public CompletableFuture<Long> send(TopicPartition partition, KeyedRecord record) {
        return plain.send(record.toNative(partition)).thenApply(RecordPosition::offset);
      }

      @Override
      public void flush() {
        plain.flush();
      }

      @Override
      public void close() {
        plain.close(Duration.ZERO);
      }
    };
  }

  @Override
  public void begin() {
    transaction = producer.begin();
  }

  @Override
  public CompletableFuture<Long> send(TopicPartition partition, KeyedRecord record) {
    return open().send(record.toNative(partition)).thenApply(RecordPosition::offset);
  }

  @Override
  public void flush() {
    open().flush();
  }

  @Override
  public void commit() {
    open().commit();
  }

  @Override
  public void abort() {
    open().abort();
  }

  private Transaction open() {
    return Objects.requireNonNull(transaction, "no transaction has begun");
  }

  @Override
  public void close() {
    producer.close();
  }
}
