package dev.funes.chaos.workload;

import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.RecordPosition;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends with the producer of the Funes client. */
final class NativeSender implements Sender {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  private final Producer producer;

  NativeSender(Shared shared, Bursts bursts) {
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

  @Override
  public CompletableFuture<Long> send(TopicPartition partition, byte[] value) {
    return producer
        .send(
            new ProducerRecord(
                partition.topic(),
                partition.partition(),
                null,
                value,
                List.of(),
                ProducerRecord.NOW))
        .thenApply(RecordPosition::offset);
  }

  @Override
  public void close() {
    producer.close();
  }
}
