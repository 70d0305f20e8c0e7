package dev.funes.chaos.workload;

import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.RecordPosition;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends with the producer of the Funes client. */
final class NativeSender implements ProducerAdapter {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  private final Producer producer;
  private final long connectDeadlineNanos;
  private boolean hasQueued;

  NativeSender(WorkloadContext shared, BurstPlan bursts) {
    connectDeadlineNanos = System.nanoTime() + shared.settings.deliveryTimeout().toNanos();
    producer =
        Producer.open(
            bursts
                .configure(shared.access.user())
                .servers(shared.servers())
                .requestTimeout(REQUEST_TIMEOUT)
                .deliveryTimeout(shared.settings.deliveryTimeout())
                .maxBlock(shared.settings.deliveryTimeout())
                .build());
  }

  /**
   * A new producer gives up after three seconds if every node refuses the connection, because it
   * assumes wrong addresses. It has not queued the record then, so the send is repeated.
   */
  @Override
  public CompletableFuture<Long> send(TopicPartition partition, byte[] value) {
    ProducerRecord record =
        new ProducerRecord(
            partition.topic(), partition.partition(), null, value, List.of(), ProducerRecord.NOW);
    CompletableFuture<RecordPosition> sent = producer.send(record);
    while (!hasQueued && isUnreachable(sent) && System.nanoTime() - connectDeadlineNanos < 0) {
      sent = producer.send(record);
    }
    hasQueued = true;
    return sent.thenApply(RecordPosition::offset);
  }

  private static boolean isUnreachable(CompletableFuture<?> sent) {
    return sent.isCompletedExceptionally()
        && sent.exceptionNow() instanceof FunesException failure
        && failure.code() == ErrorCode.UNREACHABLE;
  }

  @Override
  public void close() {
    producer.close();
  }
}
