package dev.funes.broker.activity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.metrics.NodeRegistry;
import dev.funes.broker.queue.engine.ShardFigures;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueFigures;
import dev.funes.proto.v1.QueuePartition;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

final class QueueMetersTest {
  private final PrometheusMeterRegistry registry = NodeRegistry.create();
  private final QueueMeters meters = new QueueMeters(registry);

  @Test
  void countersDoNotJumpWhenLeadershipMoves() {
    meters.update(List.of(shard(0, 1_000)));
    meters.update(List.of(shard(0, 1_005), shard(1, 9_000)));
    assertThat(registry.scrape()).contains(line("acks_total", 5), line("ready_records", 6));

    meters.update(List.of(shard(1, 9_002)));
    assertThat(registry.scrape()).contains(line("acks_total", 7), line("ready_records", 3));

    meters.update(List.of());
    assertThat(registry.scrape()).doesNotContain("jobs");
  }

  private static String line(String metric, double value) {
    return "funes_queue_" + metric + "{queue=\"jobs\",topic=\"t\"} " + value;
  }

  private static ShardFigures shard(int partition, long acked) {
    QueueFigures.Builder figures = QueueFigures.newBuilder().setReady(3).setAckedTotal(acked);
    return new ShardFigures(
        Queue.newBuilder().setName("jobs").setTopic("t").build(),
        new RaftGroupId(partition + 1),
        List.of(QueuePartition.newBuilder().setPartition(partition).setFigures(figures).build()),
        0);
  }
}
