package dev.funes.kafka.share;

import static dev.funes.kafka.share.ShareFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.share.ShareGroup;
import dev.funes.kafka.TestBroker;
import dev.funes.proto.v1.Author;
import dev.funes.replication.GroupLimits;
import dev.funes.replication.ReplicaLimits;
import dev.funes.server.testing.FunesCluster;
import java.util.Map;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Share groups on a node that keeps unused groups for one second. */
@Tag("cluster")
final class ShareExpiryTest {
  @RegisterExtension
  static final TestBroker BROKER =
      new TestBroker(
          FunesCluster.ofNodes(1)
              .withListener("kafka")
              .with(ReplicaLimits.DEFAULTS.withGroups(new GroupLimits(10, 10, 10, 1_000, 1_000))));

  @Test
  void onlyAGroupWithoutMembersAndDeadLettersExpiresAndItsConfigsStay() throws Exception {
    try (ShareFixture live = new ShareFixture(BROKER, "live", 1);
        ShareFixture failed = new ShareFixture(BROKER, "failed", 1);
        ShareFixture unused = new ShareFixture(BROKER, "unused", 1)) {
      live.produce("a");
      ShareFixture.readValues(live.join(Map.of()), 1);
      settleOneAndLeave(failed, AcknowledgeType.REJECT);
      settleOneAndLeave(unused, AcknowledgeType.ACCEPT);

      eventually()
          .untilAsserted(() ->
              assertThat(live.admin.listGroups().all().get())
                  .map(GroupListing::groupId)
                  .containsOnly("live", "failed"));

      assertThat(unused.funes().queues().list("unused")).isEmpty();
      assertThat(failed.figures().dead()).isEqualTo(1);
      assertThat(live.figures().deliveredTotal()).isPositive();
      assertThat(ShareFixture.readValues(unused.join(Map.of()), 1)).containsExactly("a");
    }
  }

  @Test
  void theIdleMarkIsStoredAndIsNotAConfig() {
    ShareGroup group =
        new ShareGroup(
            "g",
            true,
            Map.of("k", "v"),
            new ShareGroup.Idle(5, 7),
            Author.newBuilder().setPrincipal("CN=a\nb").build());

    assertThat(ShareGroup.decode("g", group.encode())).isEqualTo(group);
  }

  private static void settleOneAndLeave(ShareFixture group, AcknowledgeType type) {
    group.produce("a");
    try (var consumer = group.join(ShareFixture.EXPLICIT)) {
      ShareFixture.read(consumer, 1, record -> consumer.acknowledge(record, type));
      ShareFixture.commit(consumer);
    }
  }
}
