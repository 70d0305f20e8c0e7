package dev.funes.kafka.transaction;

import static dev.funes.kafka.log.LogFixture.eventually;

import dev.funes.kafka.log.LogFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;

/** Transactional producers and committed reads with the Java client. */
record TransactionFixture(LogFixture log) {
  static final Map<String, Object> READ_COMMITTED = Map.of("isolation.level", "read_committed");

  KafkaProducer<String, String> producer(String id) {
    return producer(id, Map.of());
  }

  /** Returns an initialized producer. */
  KafkaProducer<String, String> producer(String id, Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("transactional.id", id);
    all.put("retry.backoff.ms", 10);
    var producer = log.producer(all);
    producer.initTransactions();
    return producer;
  }

  /** Waits until no transaction is open in the topic, and returns its committed values. */
  List<String> committed(String topic, int partitions) {
    try (var all = log.consumer(topic, partitions, Map.of());
        var consumer = log.consumer(topic, partitions, READ_COMMITTED)) {
      Map<TopicPartition, Long> ends = all.endOffsets(all.assignment());
      List<String> values = new ArrayList<>();
      eventually()
          .until(() -> {
            consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
            return ends.keySet().stream()
                .allMatch(each -> consumer.position(each) >= ends.get(each));
          });
      return values;
    }
  }
}
