package dev.funes.replication.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.checkpoint.CatchUp;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.metadata.MetadataCommand.AllocateProducerId;
import dev.funes.replication.metadata.MetadataCommand.AlterTopic;
import dev.funes.replication.metadata.MetadataCommand.CreateTopic;
import dev.funes.replication.metadata.MetadataCommand.DeleteTopic;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataStateTest {

  private static final Placement PLACEMENT =
      Placement.of("test", List.of(new NodeEndpoint(new NodeId(1), "127.0.0.1", 7070, 7080)));
  private static final LogSettings SETTINGS = LogSettings.DEFAULTS;

  @TempDir Path directory;
  private MetadataState state;
  private int index;

  @BeforeEach
  void open() throws IOException {
    state =
        MetadataState.restore(
            directory,
            PLACEMENT,
            ReplicaLimits.DEFAULTS,
            InstantSource.system(),
            new CatchUp(
                1L << 30, (_, _) -> {}, () -> new DiskReserve.State(Long.MAX_VALUE, 0, false)));
  }

  @Test
  void topicIdsAreNeverReused() throws IOException {
    Topic first = new Topic("orders", 1, 3, SETTINGS);
    assertThat(topic(create("orders", 3))).isEqualTo(new TopicOutcome.Created(first));
    assertThat(topic(create("orders", 5))).isEqualTo(new TopicOutcome.TopicExists(first));
    assertThat(topic(new DeleteTopic("orders"))).isEqualTo(new TopicOutcome.Deleted(first));
    assertThat(topic(new DeleteTopic("orders"))).isEqualTo(new TopicOutcome.UnknownTopic("orders"));

    assertThat(topic(create("orders", 3)))
        .isEqualTo(new TopicOutcome.Created(new Topic("orders", 2, 3, SETTINGS)));
  }

  @Test
  void theLimitOfPartitionsIsThatOfTheWholeClusterAndComesWithTheCommand() throws IOException {
    topic(create("orders", 7));

    assertThat(topic(create("more", 4))).isEqualTo(new TopicOutcome.LimitExceeded(10));
    assertThat(topic(create("wild", Integer.MAX_VALUE)))
        .isEqualTo(new TopicOutcome.LimitExceeded(10));
    assertThat(topic(create("more", 3))).isInstanceOf(TopicOutcome.Created.class);
  }

  @Test
  void namesAndCountsAreCheckedAgainWhenTheyAreApplied() throws IOException {
    assertThat(topic(create("../etc", 1))).isInstanceOf(TopicOutcome.Invalid.class);
    assertThat(topic(create("orders", 0))).isInstanceOf(TopicOutcome.Invalid.class);
    assertThat(state.view().topics()).isEmpty();
  }

  @Test
  void listenersAreNotifiedOnlyOfChanges() throws IOException {
    List<ClusterView> views = new ArrayList<>();
    state.addListener(views::add);
    LogSettings altered = new LogSettings(1 << 20, 1_000, -1, -1);

    topic(create("orders", 1));
    topic(create("orders", 1));
    topic(new AlterTopic("orders", altered));
    topic(new AlterTopic("orders", altered));
    topic(new AlterTopic("none", altered));

    assertThat(views).extracting(ClusterView::version).containsExactly(1L, 2L);
    assertThat(views.getLast().topics()).containsExactly(new Topic("orders", 1, 1, altered));
  }

  @Test
  void configsChangeKeyByKeyAndSurviveARestart() throws IOException {
    state.apply(2, index++, new PlacementCommand.Found(PLACEMENT).encode());
    state.apply(2, index++, new PlacementCommand.SetLevel(1, List.of(new NodeId(1))).encode());
    topic(create("plain", 1));
    topic(
        new TopicMetadataCommand.CreateConfiguredTopic(
            new CreateTopic("orders", 1, SETTINGS, 10), Map.of("flush.ms", "5")));
    topic(configure(Map.of("retention.ms", "9", "retention.bytes", "7"), List.of()));
    topic(configure(Map.of("cleanup.policy", "compact"), List.of("retention.bytes")));
    topic(new TopicMetadataCommand.GrowTopic("orders", 2, 9, 10));
    state.close();

    open();

    Topic orders = state.view().topic("orders");
    assertThat(orders.partitionCount()).isEqualTo(9);
    assertThat(orders.configs())
        .isEqualTo(Map.of("flush.ms", "5", "retention.ms", "9", "cleanup.policy", "compact"));
    assertThat(orders.settings().retentionMillis()).isEqualTo(9);
    assertThat(orders.settings().retentionBytes()).isEqualTo(-1);
    assertThat(orders.partitionSettings().retentionMillis()).isEqualTo(-1);
    assertThat(state.view().topic("plain").configs()).isEmpty();
  }

  @Test
  void commandsForADeletedTopicLeaveItsSuccessorAlone() throws IOException {
    topic(create("other", 1));
    topic(create("orders", 1));
    topic(new DeleteTopic("orders"));
    topic(create("orders", 1));
    TopicOutcome unknown = new TopicOutcome.UnknownTopic("orders");

    assertThat(topic(new TopicMetadataCommand.GrowTopic("orders", 2, 2, 10))).isEqualTo(unknown);
    assertThat(topic(configure(Map.of("retention.ms", "1"), List.of()))).isEqualTo(unknown);
    assertThat(topic(new TopicMetadataCommand.DeleteTopicById("orders", 2))).isEqualTo(unknown);
  }

  private static TopicMetadataCommand configure(Map<String, String> set, List<String> remove) {
    return new TopicMetadataCommand.ConfigureTopic("orders", 2, set, remove, SETTINGS);
  }

  @Test
  void theStateSurvivesARestart() throws IOException {
    topic(create("orders", 3));
    topic(create("gone", 3));
    topic(new DeleteTopic("gone"));
    long producerId = producerId();
    ClusterView before = state.view();
    state.close();
    Files.writeString(directory.resolve("metadata.tmp"), "half a snapshot");

    open();

    assertThat(state.latestCheckpoint()).isEqualTo(new TermIndexed(2, index - 1));
    assertThat(state.view().topics()).containsExactlyElementsOf(before.topics());
    assertThat(state.view().version()).isEqualTo(before.version());
    assertThat(state.view().lastTopicId()).isEqualTo(2);
    assertThat(producerId()).isEqualTo(producerId + 1);
    assertThat(directory.resolve("metadata.tmp")).doesNotExist();
  }

  @Test
  void everyCorruptByteOfTheSnapshotIsDetected() throws IOException {
    topic(create("orders", 3));
    state.close();
    Path file = directory.resolve("metadata");
    byte[] whole = Files.readAllBytes(file);
    for (int at = 0; at < whole.length; at++) {
      byte[] corrupt = whole.clone();
      corrupt[at] ^= 0x20;
      Files.write(file, corrupt);

      assertThatThrownBy(this::open)
          .as("byte %d", at)
          .isInstanceOf(IOException.class)
          .hasMessageContaining(file.toString());
    }
    Files.write(file, whole);
    open();
    assertThat(state.view().topics()).hasSize(1);
  }

  private static CreateTopic create(String name, int partitions) {
    return new CreateTopic(name, partitions, SETTINGS, 10);
  }

  private TopicOutcome topic(MetadataCommand command) throws IOException {
    if (apply(command) instanceof MetadataReply.OfTopic(TopicOutcome outcome)) {
      return outcome;
    }
    throw new AssertionError("expected an outcome of a topic");
  }

  private long producerId() throws IOException {
    if (apply(new AllocateProducerId()) instanceof MetadataReply.ProducerId(long producerId)) {
      return producerId;
    }
    throw new AssertionError("expected a producer id");
  }

  private MetadataReply apply(MetadataCommand command) throws IOException {
    ByteBuffer reply = state.apply(2, index++, command.encode());
    return MetadataReply.decode(reply);
  }
}
