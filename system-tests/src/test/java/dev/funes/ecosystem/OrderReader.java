package dev.funes.ecosystem;

import static org.awaitility.Awaitility.await;

import dev.funes.ecosystem.OrderLoad.Order;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.avro.generic.GenericRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** An application that continues where it stopped, on any cluster. Not thread-safe. */
final class OrderReader {
  static final List<TopicPartition> PARTITIONS =
      IntStream.range(0, OrderLoad.PARTITIONS)
          .mapToObj(each -> new TopicPartition(OrderLoad.TOPIC, each))
          .toList();

  private final Map<String, Object> settings;
  private final Map<TopicPartition, Long> ownOffsets = new HashMap<>();
  private final List<Order> seen = new ArrayList<>();

  private OrderReader(Map<String, Object> settings) {
    this.settings = new HashMap<>(settings);
  }

  static OrderReader inGroup(String group) {
    return new OrderReader(Map.of("group.id", group, "enable.auto.commit", false));
  }

  /** It stores the offset after its last record, which may be that of a transaction marker. */
  static OrderReader withOwnOffsets() {
    return new OrderReader(Map.of());
  }

  /** Reads at least to the current stable offsets. Only the first call may reset an offset. */
  void catchUp(KafkaAccess cluster, URI registry) {
    boolean inGroup = settings.containsKey("group.id");
    settings.put("auto.offset.reset", seen.isEmpty() ? "earliest" : "none");
    try (var consumer = cluster.consumer(settings, new RegistryAvro(registry))) {
      if (inGroup) {
        consumer.subscribe(List.of(OrderLoad.TOPIC));
      } else {
        consumer.assign(PARTITIONS);
        ownOffsets.forEach(consumer::seek);
      }
      Map<TopicPartition, Long> ends = consumer.endOffsets(PARTITIONS);
      await()
          .atMost(Duration.ofMinutes(2))
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> poll(consumer, ends));
      if (inGroup) {
        consumer.commitSync();
      }
    }
  }

  List<Order> seen() {
    return seen;
  }

  /** Returns true once it has reached the ends, and has seen a record of each partition. */
  private boolean poll(
      KafkaConsumer<String, GenericRecord> consumer, Map<TopicPartition, Long> ends) {
    for (var each : consumer.poll(Duration.ofMillis(100))) {
      seen.add(
          new Order(each.partition(), each.offset(), each.timestamp(), each.value().toString()));
      ownOffsets.put(PARTITIONS.get(each.partition()), each.offset() + 1);
    }
    return consumer.assignment().containsAll(PARTITIONS)
        && ownOffsets.size() == PARTITIONS.size()
        && PARTITIONS.stream().allMatch(each -> consumer.position(each) >= ends.get(each));
  }
}
