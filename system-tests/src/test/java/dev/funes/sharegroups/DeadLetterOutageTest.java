package dev.funes.sharegroups;

import static dev.funes.sharegroups.DeadLetterReader.COPY;
import static dev.funes.sharegroups.DeadLetterReader.ENABLE;
import static dev.funes.sharegroups.DeadLetterReader.TOPIC;
import static dev.funes.sharegroups.ShareClients.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.server.testing.FunesCluster;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Dead letters while the only replica of some partitions is on a stopped node. */
@Tag("cluster")
final class DeadLetterOutageTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(3).withReplicationFactor(1).withListener("kafka");

  @Test
  void deadLettersWaitOnlyForTheLeaderOfTheirOwnTarget() throws Exception {
    try (var group =
        new ShareClients(Map.of("bootstrap.servers", CLUSTER.addresses("kafka")), "jobs", 2)) {
      int running = group.leader("jobs", 0);
      int stopped = group.leader("jobs", 1);
      assertThat(stopped).isNotEqualTo(running);
      String down = createTarget(group, "dlq.down", stopped);
      String up = createTarget(group, "dlq.up", running);
      group.configure(COPY, "true");
      group.produce("first");
      var member = group.join();
      ShareClients.settle(member, 1, each -> member.acknowledge(each, AcknowledgeType.REJECT));
      member.close();

      CLUSTER.stop(stopped);
      eventually().ignoreExceptions().untilAsserted(() -> group.configure(TOPIC, down));
      try (var funes =
          Admin.open(ClientConfig.builder().servers(CLUSTER.address(running)).build())) {
        DeadLetterReader.awaitProblem(funes, "jobs", "has no leader for partition 0");
      }
      group.configure(TOPIC, up);

      assertThat(DeadLetterReader.read(group.config, up, 1))
          .extracting(ConsumerRecord::value)
          .containsOnly("first");
    }
  }

  /** Creates topics until the cluster puts one on the node. */
  private static String createTarget(ShareClients group, String prefix, int node) {
    for (int i = 0; i < 50; i++) {
      group.createTopic(prefix + i, 1, Map.of(ENABLE, "true"));
      if (group.leader(prefix + i, 0) == node) {
        return prefix + i;
      }
    }
    throw new AssertionError("no topic was placed on node " + node);
  }
}
