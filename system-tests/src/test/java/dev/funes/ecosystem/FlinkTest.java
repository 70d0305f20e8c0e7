package dev.funes.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.chaos.fault.RealNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Flink's exactly-once source and sink copy a topic exactly while each node is killed in turn. */
@Tag("slow")
@Tag("ecosystem")
@Timeout(600)
final class FlinkTest {
  private static final int RECORD_MILLIS = 10;
  private static final Path FLINK = KafkaProcess.DIRECTORY.resolve("flink");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final AtomicBoolean producing = new AtomicBoolean(true);
  private KafkaAccess funes;

  @Test
  void theCopyIsExact() throws Exception {
    try (RealNodes nodes = RealNodes.withKafka(3, directory)) {
      nodes.startAll();
      funes = new KafkaAccess(nodes.kafkaServers());
      funes.create("input", 3, Map.of());
      funes.create("output", 3, Map.of());
      FutureTask<Integer> input = new FutureTask<>(this::produce);
      Thread.ofPlatform().daemon().start(input);
      try (KafkaProcess job =
          KafkaProcess.withLibrariesOf(
              FLINK,
              directory.resolve("flink.log"),
              FLINK.resolve("CopyJob.java"),
              funes.servers())) {
        awaitProgress(job);
        for (int node = 1; node <= 3; node++) {
          nodes.kill(node);
          awaitProgress(job);
          nodes.start(node, Map.of());
          nodes.awaitHealthy();
        }
        producing.set(false);
        int count = input.get();
        awaitOutput(job, count);

        assertThat(funes.values("output").stream().map(Integer::valueOf).sorted())
            .containsExactlyElementsOf(IntStream.range(0, count).boxed().toList());
        System.out.println("exact results for " + count + " records");
      } finally {
        producing.set(false);
      }
    }
  }

  /** Waits until records that are produced after this call have been committed. */
  private void awaitProgress(KafkaProcess job) {
    awaitOutput(job, funes.read("input").size() + 1_000 / RECORD_MILLIS);
  }

  private void awaitOutput(KafkaProcess job, int count) {
    await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(1))
        .failFast(job::assertRunning)
        .until(() -> funes.read("output").size() >= count);
  }

  private int produce() throws Exception {
    List<Future<?>> sent = new ArrayList<>();
    try (KafkaProducer<String, String> producer = funes.producer(Map.of())) {
      while (producing.get()) {
        String number = Integer.toString(sent.size());
        sent.add(producer.send(new ProducerRecord<>("input", number, number)));
        Thread.sleep(RECORD_MILLIS);
      }
    }
    for (Future<?> each : sent) {
      each.get();
    }
    return sent.size();
  }
}
