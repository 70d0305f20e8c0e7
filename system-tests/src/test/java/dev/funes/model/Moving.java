package dev.funes.model;

import static dev.funes.model.Clients.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.PartitionDescription;
import dev.funes.client.TopicPartition;
import java.util.LinkedHashMap;
import java.util.Map;

/** The steps that move partitions. A move changes nothing in the model. */
final class Moving {
  private final Clients clients;
  private final Model model;

  Moving(Clients clients, Model model) {
    this.clients = clients;
    this.model = model;
  }

  /**
   * @param distance is added to the number of each partition's Raft group
   */
  String move(String topic, int distance, String then) {
    awaitEnd();
    int raftGroups = clients.admin().describeCluster().raftGroups().size() - 1;
    Map<TopicPartition, Integer> targets = placement(topic);
    targets.replaceAll((_, group) -> (group - 1 + distance) % raftGroups + 1);
    assertThat(clients.admin().partitionMoves().start(targets, 0)).hasSize(targets.size());
    model.count("moves");
    switch (then) {
      case "wait" -> {
        awaitEnd();
        assertThat(placement(topic)).isEqualTo(targets);
      }
      case "cancel" -> clients.admin().partitionMoves().cancelAll();
      case "continue" -> {}
      default -> throw new IllegalArgumentException(then);
    }
    return "";
  }

  void awaitEnd() {
    eventually(
        () -> assertThat(clients.admin().partitionMoves().list()).as("unfinished moves").isEmpty());
  }

  private Map<TopicPartition, Integer> placement(String topic) {
    Map<TopicPartition, Integer> groups = new LinkedHashMap<>();
    for (PartitionDescription each : clients.admin().describeTopic(topic).partitions()) {
      groups.put(new TopicPartition(topic, each.partition()), each.raftGroup());
    }
    return groups;
  }
}
