package dev.funes.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.chaos.fault.RealNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Kafka Streams with exactly_once_v2 gives exact results while nodes and instances are killed. */
@Tag("slow")
@Tag("ecosystem")
@Timeout(600)
final class KafkaStreamsTest {
  private static final int CUSTOMERS = 20;
  private static final int WINDOW_MILLIS = 10_000;
  private static final int ORDER_MILLIS = 20;

  /** A payment follows its order by so many orders, so that the join needs its restored state. */
  private static final int PAYMENT_DELAY = 500;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final long startMillis = System.currentTimeMillis();
  private final AtomicBoolean ordering = new AtomicBoolean(true);
  private KafkaAccess funes;

  @Test
  void countsAndJoinsAreExact() throws Exception {
    try (RealNodes nodes = RealNodes.withKafka(3, directory)) {
      nodes.startAll();
      funes = new KafkaAccess(nodes.kafkaServers());
      for (String topic : List.of("orders", "payments", "totals", "windows", "paid")) {
        funes.create(topic, 2, Map.of());
      }
      FutureTask<Integer> orders = new FutureTask<>(this::produceOrders);
      Thread.ofPlatform().daemon().start(orders);
      try (KafkaProcess one = instance("one");
          KafkaProcess two = instance("two")) {
        injectFaults(nodes, one, two);
        ordering.set(false);
        int count = orders.get();
        for (String topic : List.of("totals", "windows", "paid")) {
          patiently(one, two).until(() -> funes.read(topic).size() >= count);
        }

        assertExact(count);
        assertThat(funes.read("shop-totals-changelog")).as("compacted").hasSizeLessThan(count);
        List<String> output = Stream.concat(one.output().stream(), two.output().stream()).toList();
        for (String store : List.of("totals", "windows", "KSTREAM-JOINTHIS")) {
          assertThat(output).anyMatch(line -> line.startsWith("restored " + store));
        }
        System.out.println("exact results for " + count + " orders");
      } finally {
        ordering.set(false);
      }
    }
  }

  private void injectFaults(RealNodes nodes, KafkaProcess one, KafkaProcess two) throws Exception {
    awaitProgress(one, two);
    for (int node = 1; node <= 3; node++) {
      nodes.kill(node);
      awaitProgress(one, two);
      nodes.start(node, Map.of());
      KafkaProcess victim = node == 2 ? two : one;
      victim.kill();
      victim.start();
      nodes.awaitHealthy();
      awaitProgress(one, two);
    }
    // A paused instance loses its tasks, and wakes up in the middle of a transaction.
    two.signal("STOP");
    awaitProgress(one, two);
    two.signal("CONT");
    awaitProgress(one, two);
  }

  /** Waits until all orders so far have been counted, which needs every task of the counts. */
  private void awaitProgress(KafkaProcess one, KafkaProcess two) {
    int orders = funes.read("orders").size() + 1_000 / ORDER_MILLIS;
    patiently(one, two).until(() -> funes.read("totals").size() >= orders);
  }

  private void assertExact(int count) {
    Map<String, List<String>> totals = new TreeMap<>();
    Map<String, List<String>> windows = new TreeMap<>();
    Map<String, List<String>> paid = new TreeMap<>();
    for (int order = 0; order < count; order++) {
      long window = timestamp(order) / WINDOW_MILLIS * WINDOW_MILLIS;
      increment(totals, customer(order));
      increment(windows, customer(order) + "@" + window);
      paid.put("order-" + order, List.of(customer(order) + " paid " + order));
    }
    assertThat(byKey("totals")).isEqualTo(totals);
    assertThat(byKey("windows")).isEqualTo(windows);
    assertThat(byKey("paid")).isEqualTo(paid);
  }

  /** A count's output is 1, 2, 3 and so on, without a gap or a repetition. */
  private static void increment(Map<String, List<String>> counts, String key) {
    List<String> values = counts.computeIfAbsent(key, _ -> new ArrayList<>());
    values.add(Integer.toString(values.size() + 1));
  }

  private Map<String, List<String>> byKey(String topic) {
    Map<String, List<String>> values = new TreeMap<>();
    funes
        .read(topic)
        .forEach(
            each -> values.computeIfAbsent(each.key(), _ -> new ArrayList<>()).add(each.value()));
    return values;
  }

  private int produceOrders() throws Exception {
    List<Future<?>> sent = new ArrayList<>();
    int count = 0;
    try (KafkaProducer<String, String> producer = funes.producer(Map.of())) {
      for (; ordering.get(); count++) {
        sent.add(producer.send(record("orders", count, customer(count))));
        if (count >= PAYMENT_DELAY) {
          sent.add(producer.send(payment(count - PAYMENT_DELAY)));
        }
        Thread.sleep(ORDER_MILLIS);
      }
      for (int order = Math.max(0, count - PAYMENT_DELAY); order < count; order++) {
        sent.add(producer.send(payment(order)));
      }
    }
    for (Future<?> each : sent) {
      each.get();
    }
    return count;
  }

  private ProducerRecord<String, String> payment(int order) {
    return record("payments", order, Integer.toString(order));
  }

  private ProducerRecord<String, String> record(String topic, int order, String value) {
    return new ProducerRecord<>(topic, null, timestamp(order), "order-" + order, value);
  }

  private long timestamp(int order) {
    return startMillis + (long) order * ORDER_MILLIS;
  }

  private static String customer(int order) {
    return "customer-" + order % CUSTOMERS;
  }

  private KafkaProcess instance(String name) throws IOException {
    return new KafkaProcess(
        directory.resolve(name + ".log"),
        KafkaProcess.DIRECTORY.resolve("OrderStreams.java"),
        funes.servers(),
        directory.resolve(name));
  }

  private static ConditionFactory patiently(KafkaProcess one, KafkaProcess two) {
    return await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(1))
        .failFast(() -> List.of(one, two).forEach(KafkaProcess::assertRunning));
  }
}
