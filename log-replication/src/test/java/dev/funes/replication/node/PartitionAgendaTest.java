package dev.funes.replication.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.data.PartitionAgenda;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class PartitionAgendaTest {
  private final PartitionAgenda agenda = new PartitionAgenda();

  @Test
  void aRestingPartitionIsVisitedOnlyAfterAChangeOrWhenItIsDue(@TempDir Path directory)
      throws IOException {
    try (ReplicaTrio trio = new ReplicaTrio(directory, ReplicaLimits.DEFAULTS)) {
      Topic topic = trio.createTopic("events", 20, LogSettings.DEFAULTS);
      for (int partition = 0; partition < 20; partition++) {
        trio.append(topic, partition, TestCommands.batch("a"));
      }
      // A leader change wakes all partitions, so each attempt starts from the beginning.
      await().atMost(ReplicaTrio.PATIENCE).untilAsserted(() -> restAndWake(trio, topic));
    }
  }

  private void restAndWake(ReplicaTrio trio, Topic topic) {
    agenda.wakeAll();
    assertThat(due(trio, 0)).hasSize(20);
    for (PartitionAgenda.Visit visit : due(trio, 0)) {
      visit.count(2);
      visit.rest();
    }
    assertThat(due(trio, 0)).isEmpty();
    assertThat(agenda.total()).isEqualTo(40);

    trio.append(topic, 7, TestCommands.batch("b"));
    assertThat(due(trio, 0))
        .map(visit -> visit.partition().id())
        .containsExactly(topic.partition(7));
    due(trio, 0).forEach(visit -> visit.restWhile(millis -> millis < 40_000));
    assertThat(due(trio, 20_000)).isEmpty();
    assertThat(due(trio, 40_000)).hasSize(1);
    assertThat(due(trio, Long.MAX_VALUE)).as("the others rest for any time").hasSize(1);
    assertThat(due(trio, 0)).as("the time has stepped back").hasSize(20);
  }

  private List<PartitionAgenda.Visit> due(ReplicaTrio trio, long nowMillis) {
    var replicas = trio.replicas().values();
    return agenda.due(
        replicas.stream().flatMap(each -> each.dataGroups().stream()).toList(),
        replicas.iterator().next().view(),
        nowMillis);
  }
}
