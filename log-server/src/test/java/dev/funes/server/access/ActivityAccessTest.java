package dev.funes.server.access;

import static dev.funes.server.access.SecureClients.WAIT_MAX;
import static dev.funes.server.access.SecureClients.denial;
import static dev.funes.server.access.SecureClients.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Activity;
import dev.funes.client.ActivityAdmin;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.Producer;
import dev.funes.client.TopicPartition;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Activity shows a principal only what it may describe. */
@Tag("cluster")
final class ActivityAccessTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withSecurity();

  @Test
  void hidesOtherTopicsAndGroupsAndCountsDenialsAsErrors() {
    try (SecureClients clients = new SecureClients(CLUSTER);
        Admin alice = Admin.open(clients.config("alice"));
        Producer producer = Producer.open(clients.config("alice"))) {
      clients.createTopics("open", "secret");
      for (String group : List.of("mine", "theirs")) {
        clients.admin().commitOffsets(group, List.of(atStart("open"), atStart("secret")));
      }
      clients.grant("alice", "DESCRIBE topic open", "DESCRIBE group mine", "WRITE topic elsewhere");
      denial(() -> producer.send(record("open")).join());
      ActivityAdmin all = clients.admin().activity();
      await()
          .atMost(WAIT_MAX)
          .untilAsserted(() -> {
            assertThat(all.clusterHistory(0).series("lagRecords")).endsWith(4.0);
            assertThat(all.topicHistory("open", 0).series("errors")).anyMatch(rate -> rate > 0);
            assertThat(all.latest().groups()).hasSize(2);
          });

      ActivityAdmin limited = alice.activity();
      Activity latest = limited.latest();
      assertThat(latest.toString()).contains("open", "mine").doesNotContain("secret", "theirs");
      assertThat(latest.rates()).isNull();
      assertThat(latest.nodes()).isEmpty();
      assertThat(limited.topicHistory("open", 0).series("lagRecords")).endsWith(1.0);
      assertThat(limited.groupHistory("mine", 0).series("lagRecords")).endsWith(1.0);
      denial(() -> limited.topicHistory("secret", 0));
      denial(() -> limited.topicHistory("missing", 0));
      denial(() -> limited.groupHistory("theirs", 0));
      denial(() -> limited.clusterHistory(0));
      denial(() -> limited.nodeHistory(1, 0));

      clients.grant("alice", "DESCRIBE cluster *");

      assertThat(limited.latest().nodes()).hasSize(1);
      assertThat(limited.latest().toString()).doesNotContain("secret", "theirs");
    }
  }

  private static CommittedOffset atStart(String topic) {
    return CommittedOffset.of(new TopicPartition(topic, 0), 0);
  }
}
