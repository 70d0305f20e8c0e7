package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.client.Admin;
import dev.funes.client.CleanupPolicy;
import dev.funes.client.CleanupSettings;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.Delivery;
import dev.funes.client.GroupOptions;
import dev.funes.client.NewQueue;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueRecord;
import dev.funes.client.QueueSettings;
import dev.funes.client.Subscription;
import dev.funes.client.TopicSettings;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import java.time.Duration;

/**
 * Uses queues, filters, groups, transactions and compaction briefly, so that the AOT cache has
 * their classes. Otherwise the first such request after a restart waits until they are loaded.
 */
final class FeatureWarmUp {
  private static final int PARTITIONS = 3;
  private static final int RECORDS = 30;
  private static final Duration POLL = Duration.ofMillis(100);
  private static final String QUEUE = "jobs";
  private static final String COMPACTED = "compacted";

  private FeatureWarmUp() {}

  static void run(ClientConfig config) {
    try (Admin admin = Admin.open(config)) {
      admin.createTopic(
          COMPACTED,
          PARTITIONS,
          TopicSettings.DEFAULTS.withSegmentMillis(1_000),
          CleanupSettings.of(CleanupPolicy.COMPACT).withMinDirtyRatio(0));
      QueueSettings filtered = QueueSettings.DEFAULTS.withFilter("offset >= 0");
      var _ =
          admin
              .queues()
              .create(NewQueue.named(QUEUE).withPartitions(PARTITIONS).withSettings(filtered));
    }
    transactions(config);
    queue(config);
  }

  private static void transactions(ClientConfig config) {
    GroupOptions manual = GroupOptions.builder().delivery(Delivery.MANUAL).build();
    try (TransactionalProducer producer = TransactionalProducer.open(config, "warm-up");
        Consumer member = Consumer.open(config, "members", manual)) {
      member.subscribe(Subscription.to(COMPACTED));
      for (int i = 0, read = 0; read < RECORDS / 2; i++) {
        read += member.poll(POLL).size();
        try (Transaction transaction = producer.begin()) {
          var _ = transaction.send(record(COMPACTED, i));
          if (i % 3 > 0) { // The others are aborted.
            if (read > 0) {
              transaction.addOffsets(member);
            }
            transaction.commit();
          }
        }
      }
    }
  }

  private static void queue(ClientConfig config) {
    try (Producer producer = Producer.open(config);
        QueueConsumer jobs = QueueConsumer.open(config, QUEUE)) {
      for (int i = 0; i < RECORDS; i++) {
        var _ = producer.send(record(QUEUE, i));
      }
      for (int acked = 0; acked < RECORDS; ) {
        for (QueueRecord job : jobs.poll(POLL)) {
          if (job.deliveryCount() == 1) {
            job.nack(POLL).join();
          } else {
            job.ack().join();
            acked++;
          }
        }
      }
    }
  }

  private static ProducerRecord record(String topic, int number) {
    return ProducerRecord.of(topic, Integer.toString(number % 10).getBytes(UTF_8), new byte[100]);
  }
}
