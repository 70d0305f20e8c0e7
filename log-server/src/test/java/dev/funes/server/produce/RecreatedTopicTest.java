package dev.funes.server.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.CreateTopicRequest;
import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.TopicServiceGrpc;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.node.Replica;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader that has missed a topic's deletion must not take the records of its successor. */
@Tag("cluster")
class RecreatedTopicTest {
  private static final Duration WAIT_MAX = Duration.ofSeconds(90);

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(3);

  @AutoClose private final Admin admin = Admin.open(TestClients.config(CLUSTER.addresses()));

  @ParameterizedTest
  @ValueSource(strings = {"topic", "queue"})
  void aNameIsNotReusedWhileALeaderAcceptsRecordsForTheOldTopic(String kind) {
    CLUSTER.awaitPreferredLeaders();
    admin.createTopic(kind, 6, TopicSettings.DEFAULTS);
    Replica leader = CLUSTER.node(CLUSTER.node(1).replica().metadata().leader().value()).replica();
    Replica stale = CLUSTER.node(leader.self().value() % 3 + 1).replica();
    Topic old = stale.syncedView().join().topic(kind);
    await().atMost(WAIT_MAX).until(() -> acceptsRecords(stale, old));

    synchronized (stale.metadata().groupState()) { // Apply takes this lock.
      leader.metadata().deleteTopic(kind).join();
      try {
        create(kind, leader);
        assertThat(acceptsRecords(stale, old)).as("the old topic accepts records").isFalse();
      } catch (StatusRuntimeException e) {
        assertThat(e).hasMessageContaining("topic %s is still being deleted", kind);
        assertThat(leader.view().topic(kind)).isNull();
      }
    }

    await()
        .atMost(WAIT_MAX)
        .ignoreException(StatusRuntimeException.class)
        .until(() -> {
          if (leader.view().topic(kind) == null) {
            create(kind, leader);
          }
          return true;
        });
    assertThat(acceptsRecords(stale, old)).isFalse();
  }

  @Test
  void aNameIsReusedWhileANodeIsDownAndItsMarkIsRemoved() {
    long first = admin.createTopic("again", 6, TopicSettings.DEFAULTS).topicId();
    CLUSTER.stop(3);
    try {
      admin.deleteTopic("again");

      assertThat(admin.createTopic("again", 1, TopicSettings.DEFAULTS).topicId())
          .isGreaterThan(first);
      var metadata = CLUSTER.node(1).replica().metadata();
      metadata.syncedView().join();
      await()
          .atMost(WAIT_MAX)
          .until(() ->
              metadata.catalog().entries().stream().noneMatch(each -> each.name().equals("again")));
    } finally {
      CLUSTER.restart(3);
    }
  }

  /** Makes one attempt, which the Java client would repeat. */
  private static void create(String kind, Replica node) {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(CLUSTER.address(node.self().value()))
            .usePlaintext()
            .build();
    try {
      if (kind.equals("topic")) {
        TopicServiceGrpc.newBlockingStub(channel)
            .createTopic(CreateTopicRequest.newBuilder().setName(kind).build());
      } else {
        QueueServiceGrpc.newBlockingStub(channel)
            .createQueue(CreateQueueRequest.newBuilder().setName(kind).build());
      }
    } finally {
      channel.shutdownNow();
    }
  }

  private static boolean acceptsRecords(Replica node, Topic topic) {
    return topic
        .partitions()
        .anyMatch(id -> {
          var batch = new RecordBatchBuilder(Compression.NONE, 1_000);
          batch.append(1, null, new byte[1], List.of());
          return node.append(topic, id.partition(), batch.build(), Command.Append.ANY_OFFSET, false)
                  .join()
              instanceof Outcome.Appended;
        });
  }
}
