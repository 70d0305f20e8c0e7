package dev.funes.server.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.RaftGroupId;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class StuckMoveTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  @Test
  void otherMovesPassAMoveWhoseTargetDoesNotRespond() {
    try (Admin admin = Admin.open(TestClients.config(CLUSTER.addresses()))) {
      admin.createTopic("stuck", 1, TopicSettings.DEFAULTS);
      admin.createTopic("other", 1, TopicSettings.DEFAULTS);
    }
    MovedPartition stuck = MovedPartition.of(CLUSTER, "stuck", 0);
    MovedPartition other = MovedPartition.of(CLUSTER, "other", 0);
    stuck.move(new RaftGroupId(1));
    other.move(new RaftGroupId(1));
    write();

    HeldMove held = new HeldMove(stuck, HeldMove.Step.SEALED);
    held.resumeSource();
    try {
      other.move(new RaftGroupId(3));
      write();
      assertThat(stuck.raftGroup()).isEqualTo(new RaftGroupId(1));
    } finally {
      held.resumeTarget();
    }

    stuck.awaitEnd();
    assertThat(stuck.raftGroup()).isEqualTo(held.to);
    assertThat(stuck.log().endOffset()).isEqualTo(2);
  }

  private static void write() {
    try (Producer producer = Producer.open(TestClients.config(CLUSTER.addresses()))) {
      producer
          .send(new ProducerRecord("stuck", 0, null, new byte[1], List.of(), ProducerRecord.NOW))
          .join();
    }
  }
}
