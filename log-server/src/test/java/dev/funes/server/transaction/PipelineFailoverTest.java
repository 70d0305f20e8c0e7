package dev.funes.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Pipeline;
import dev.funes.client.Producer;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Pipelines copy a topic while members come and go, and a node is killed. */
@Tag("slow")
class PipelineFailoverTest {
  private static final int PARTITIONS = 4;
  private static final Duration WAIT = Duration.ofMinutes(2);

  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withInitialRebalanceDelayMillis(0);

  private final ClientConfig config = TestClients.config(CLUSTER.addresses());
  private final List<String> written = new ArrayList<>();

  private RunningPipeline start(String id) {
    return new RunningPipeline(
        Pipeline.builder(config, "copiers", id).commitInterval(Duration.ofMillis(50)),
        "in",
        record -> RunningPipeline.copy(record, "out"));
  }

  /** Writes input until the condition holds. */
  private void feedUntil(Producer producer, Callable<Boolean> condition) {
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(20))
        .atMost(WAIT)
        .until(() -> {
          for (int partition = 0; partition < PARTITIONS; partition++) {
            String value = "%d/%06d".formatted(partition, written.size());
            written.add(value);
            var _ = producer.send(TestClients.record("in", partition, value));
          }
          return condition.call();
        });
  }

  private void feedUntilCommits(Producer producer, RunningPipeline pipeline) {
    int target = pipeline.commits.get() + 4;
    feedUntil(producer, () -> pipeline.commits.get() >= target || pipeline.done.isDone());
  }

  private List<String> output() {
    List<String> values = new ArrayList<>();
    IntStream.range(0, PARTITIONS)
        .mapToObj(partition -> List.of(new TopicPartition("out", partition)))
        .forEach(one ->
            TestClients.consume(config, one).forEach(each -> values.add(TestClients.value(each))));
    return values;
  }

  @Test
  void everyRecordIsCopiedOnceAndInOrder() {
    try (Admin admin = Admin.open(config);
        Producer producer = Producer.open(config)) {
      admin.createTopic("in", PARTITIONS, TopicSettings.DEFAULTS);
      admin.createTopic("out", PARTITIONS, TopicSettings.DEFAULTS);
      try (RunningPipeline first = start("first")) {
        feedUntilCommits(producer, first);
        try (RunningPipeline second = start("second")) {
          feedUntilCommits(producer, second);

          // A coordinator is the leader of a data Raft group, and of that group's partitions.
          CLUSTER.kill(admin.transactions().describe("second").info().coordinatorId());
          feedUntilCommits(producer, second);
          feedUntilCommits(producer, first);

          first.finish();
          feedUntilCommits(producer, second);
          producer.flush();
          await()
              .atMost(WAIT)
              .until(() -> output().size() >= written.size() || second.done.isDone());
          second.finish();
        }
      }
    }
    assertThat(output()).isEqualTo(written.stream().sorted().toList());
  }
}
