package dev.funes.chaos.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.client.Admin;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.RecordPosition;
import dev.funes.client.TopicSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Records in a topic that is created during a run. Added Raft groups store only new partitions, so
 * the workload's topics do not cover them.
 *
 * @param values the acknowledged values by partition and offset
 */
record LateTopic(ChaosCluster cluster, String name, Map<String, String> values) {

  private static final int RECORDS = 2_000;
  private static final Duration READ = Duration.ofMinutes(2);

  static LateTopic write(ChaosCluster cluster, int partitions) {
    String name = "chaos-late-" + cluster.freshNodeId();
    try (Admin admin = cluster.patientAdmin()) {
      admin.createTopic(name, partitions, TopicSettings.DEFAULTS);
    }
    Map<String, CompletableFuture<RecordPosition>> sent = new HashMap<>();
    try (Producer producer = Producer.open(cluster.client().build())) {
      for (int i = 0; i < RECORDS; i++) {
        String value = "record-" + i;
        byte[] bytes = value.getBytes(UTF_8);
        sent.put(value, producer.send(ProducerRecord.of(name, bytes, bytes)));
      }
    }
    Map<String, String> values = new HashMap<>();
    sent.forEach(
        (value, at) -> values.put(at.join().partition() + "@" + at.join().offset(), value));
    return new LateTopic(cluster, name, values);
  }

  /** Throws unless the topic holds exactly the acknowledged records at their offsets. */
  String verify() throws IOException {
    Map<String, String> read = new HashMap<>();
    long startNanos = System.nanoTime();
    try (Consumer consumer = Consumer.open(cluster.client().build(), null)) {
      consumer.assign(consumer.partitions(name));
      consumer.seekToBeginning(consumer.assignment());
      var _ = consumer.stopAtEnd();
      while (!consumer.atEnd() && System.nanoTime() - startNanos < READ.toNanos()) {
        for (ConsumedRecord each : consumer.poll(Duration.ofSeconds(1))) {
          read.put(
              each.partition() + "@" + each.offset(),
              new String(Objects.requireNonNull(each.record().value()), UTF_8));
        }
      }
    }
    if (read.size() != RECORDS || !read.equals(values)) {
      throw new IOException(
          "the %d records read from topic %s differ from the %d acknowledged ones"
              .formatted(read.size(), name, RECORDS));
    }
    return "all %d records of topic %s".formatted(RECORDS, name);
  }
}
