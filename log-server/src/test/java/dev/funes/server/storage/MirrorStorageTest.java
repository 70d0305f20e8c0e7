package dev.funes.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.Consumer;
import dev.funes.client.Cut;
import dev.funes.client.DatedBatches;
import dev.funes.client.ErrorCode;
import dev.funes.client.LogPosition;
import dev.funes.client.MirrorAdmin;
import dev.funes.client.MirrorInfo;
import dev.funes.client.Replay;
import dev.funes.client.ReplayRange;
import dev.funes.client.Subscription;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.record.Compression;
import dev.funes.record.LogRecord;
import dev.funes.record.MirroredBatches;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.ReplicaLimits;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import dev.funes.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Mirrors on three nodes, together with the features that store or read their gaps. */
@Timeout(180)
@Tag("cluster")
class MirrorStorageTest {
  private static final Duration WAIT_MAX = Duration.ofSeconds(90);
  private static final long START = 5L << 32;
  private static final Path STORE =
      Path.of("target", "store-" + UUID.randomUUID()).toAbsolutePath();

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(3)
          .with(
              ReplicaLimits.DEFAULTS.withExpiry(200, ReplicaLimits.DEFAULTS.producerExpiryMillis()))
          .withObjectStore(new StoreSettings.Directory(STORE));

  private static ClientConfig config;
  private static Admin admin;

  @BeforeAll
  static void connect() throws IOException {
    Files.createDirectories(STORE);
    config = TestClients.config(CLUSTER.addresses());
    admin = Admin.open(config);
  }

  @AfterAll
  static void disconnect() {
    admin.close();
  }

  @Test
  void aFenceAndAReleaseRejectTheCopier() {
    MirrorInfo mirror = filled("fenced", Map.of());
    var offsets = List.of(CommittedOffset.of(new TopicPartition("fenced", 0), START));
    MirrorAdmin mirrors = admin.mirrors();
    assertThatThrownBy(() -> mirrors.append(mirror, 0, START, List.of(), START + 99))
        .hasFieldOrPropertyWithValue("code", ErrorCode.OFFSET_CONFLICT);
    assertThatThrownBy(() -> mirrors.create("fenced", "", "other", List.of(0L)))
        .hasFieldOrPropertyWithValue("code", ErrorCode.TOPIC_EXISTS);
    assertThatThrownBy(() ->
            mirrors.copyOffsets(
                "a",
                List.of(CommittedOffset.of(new TopicPartition("fenced", 0), START + 21)),
                false))
        .hasMessageContaining("beyond the end");

    mirrors.fence(mirror);
    assertThatThrownBy(() -> extend(mirror)).hasMessageContaining("being promoted");
    for (String group : List.of("a", "b", "c", "d")) { // They have different coordinators.
      assertThatThrownBy(() -> mirrors.copyOffsets(group, offsets, false))
          .hasMessageContaining("being promoted");
      mirrors.copyOffsets(group, offsets, true);
      assertThat(admin.committedOffsets(group)).map(CommittedOffset::offset).containsExactly(START);
    }
    mirrors.release(mirror);

    assertThatThrownBy(() -> extend(mirror)).hasMessageContaining("not a mirror");
    assertThatThrownBy(() -> mirrors.copyOffsets("a", offsets, true))
        .hasMessageContaining("not a mirror");
  }

  @Test
  void aPromotionIsRememberedUntilItsTopicIsDeleted() {
    MirrorAdmin mirrors = admin.mirrors();
    MirrorInfo mirror = mirrors.create("former", "", "origin", List.of(0L));
    assertThatThrownBy(() -> mirrors.release(mirror, List.of(0L, 0L)))
        .hasMessageContaining("promotion.end_offsets");
    assertThat(mirrors.listPromoted()).noneMatch(each -> each.topic().equals("former"));

    mirrors.release(mirror, List.of(7L));
    mirrors.release(mirror);

    assertThat(mirrors.listPromoted())
        .map(each -> each.topic() + " " + each.sourceId() + " " + each.endOffsets())
        .contains("former origin [7]");
    admin.deleteTopic("former");
    assertThat(mirrors.listPromoted()).noneMatch(each -> each.topic().equals("former"));
  }

  @Test
  void aShareGroupFollowsValidCopiesInBothDirections() {
    MirrorAdmin mirrors = admin.mirrors();
    MirrorInfo mirror = mirrors.create("jobs", "", "jobs", List.of(0L));
    mirrors.append(
        mirror,
        0,
        0,
        LongStream.range(0, 5)
            .mapToObj(offset -> new LogRecord(offset, 1, null, new byte[1], List.of()))
            .toList(),
        5);
    String limit = "share.delivery.count.limit";
    assertThatThrownBy(() -> mirrors.copyShareGroup("w", mirror, Map.of(0, 6L), Map.of(), false))
        .hasMessageContaining("start_offsets must be 0 to 5");
    assertThatThrownBy(() -> mirrors.copyShareGroup("w", mirror, Map.of(1, 0L), Map.of(), false))
        .hasFieldOrPropertyWithValue("code", ErrorCode.UNKNOWN_PARTITION);
    assertThatThrownBy(
            () -> mirrors.copyShareGroup("w", mirror, Map.of(), Map.of(limit, "0"), false))
        .hasMessageContaining(limit + " must be");
    mirrors.fence(mirror);
    assertThatThrownBy(() -> mirrors.copyShareGroup("w", mirror, Map.of(), Map.of(), false))
        .hasMessageContaining("being promoted");
    assertThat(admin.queues().list("jobs")).isEmpty();

    for (long start : List.of(2L, 5L, 1L)) {
      mirrors.copyShareGroup(
          "w", mirror, Map.of(0, start), Map.of(limit, Long.toString(start)), true);

      var queue = admin.queues().describe("w");
      assertThat(queue.partitions().getFirst().startOffset()).isEqualTo(start);
      assertThat(queue.summary().info().shareGroup()).isEqualTo("w");
      assertThat(queue.summary().info().settings().deliveriesMax()).isEqualTo(start);
    }
  }

  @Test
  void aGroupWithMembersIsNotChanged() {
    filled("joined", Map.of());
    admin.createTopic("elsewhere", 1, TopicSettings.DEFAULTS);
    try (Consumer member = Consumer.open(config, "running")) {
      member.subscribe(Subscription.to("elsewhere"));
      member.awaitJoined(WAIT_MAX);

      assertThatThrownBy(() ->
              admin
                  .mirrors()
                  .copyOffsets(
                      "running",
                      List.of(CommittedOffset.of(new TopicPartition("joined", 0), 0)),
                      false))
          .hasFieldOrPropertyWithValue("code", ErrorCode.GROUP_NOT_EMPTY);
    }
  }

  @Test
  void gapsSurviveCompactionTieringRetentionAndRestarts() {
    MirrorInfo plain = filled("plain", Map.of());
    MirrorInfo compacted =
        filled(
            "compacted",
            Map.of(
                "cleanup.policy",
                "compact",
                "segment.ms",
                "1000",
                "min.cleanable.dirty.ratio",
                "0"));
    MirrorInfo tiered = filled("tiered", Map.of("local.retention.ms", "1", "segment.ms", "1000"));
    MirrorInfo expired = filled("expired", Map.of("retention.ms", "1"));
    await().atMost(WAIT_MAX).until(() -> log(tiered).localStartOffset() == START + 20);
    MirrorInfo promoted = filled("promoted", Map.of("retention.ms", "1"));
    admin.mirrors().release(promoted);
    await().atMost(WAIT_MAX).until(() -> log(promoted).logStartOffset() == START + 20);
    await().atMost(WAIT_MAX).until(() -> offsets("compacted").equals(List.of(9L)));

    CLUSTER.stop(1);
    List.of(2, 3).forEach(CLUSTER::kill);
    List.of(1, 2, 3).forEach(CLUSTER::restart);
    CLUSTER.awaitLeaders();
    assertThat(offsets("compacted")).containsExactly(9L);
    List.of(plain, compacted, tiered, expired).forEach(MirrorStorageTest::extend);

    assertThat(offsets("plain"))
        .containsExactly(2L, 3L, 9L, 25L)
        .isEqualTo(offsets("tiered"))
        .isEqualTo(offsets("expired"));
    assertThat(offsets("compacted")).endsWith(25L);
    assertThat(
            admin.countRecords(
                cut("plain", new LogPosition.Start()), cut("plain", new LogPosition.End())))
        .isEqualTo(4);
    for (String topic : List.of("plain", "tiered")) {
      assertThat(cut(topic, new LogPosition.Timestamp(4)).offsets().values())
          .containsExactly(START + 9);
    }
    assertThat(admin.cutBefore(cut("plain", new LogPosition.End()), 2).offsets().values())
        .containsExactly(START + 9);
  }

  @Test
  void copiedAgesDriveCompactionTieringAndRetentionAndSurviveARestart() {
    long old = System.currentTimeMillis() - Duration.ofDays(30).toMillis();
    MirrorInfo plain = aged("aged", Map.of(), old, RecordBatch.UNSPLIT_BYTES_MAX);
    CLUSTER.kill(1);
    MirrorInfo tiered = aged("aged-tiered", Map.of("local.retention.ms", "3600000"), old, 1);
    aged(
        "aged-compacted",
        Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "3600000"),
        old,
        1);
    CLUSTER.restart(1);

    await()
        .atMost(WAIT_MAX)
        .ignoreExceptions()
        .until(() -> log(tiered).localStartOffset() == 2 && log(plain).endOffset() == 3);
    await()
        .atMost(WAIT_MAX)
        .until(() ->
            admin.countRecords(
                    cut("aged-compacted", new LogPosition.Start()),
                    cut("aged-compacted", new LogPosition.End()))
                == 2);
    assertThat(log(plain).segments().getFirst().lastAppendMillis()).isEqualTo(old);
    List<Long> times = new ArrayList<>();
    admin
        .mirrors()
        .read(admin.topic(tiered.topic()), 0, 0, 2, read -> times.addAll(read.appendMillis()));
    assertThat(times).containsExactly(old, old);
    for (MirrorInfo each : List.of(plain, tiered)) {
      admin.mirrors().release(each);
      await().atMost(WAIT_MAX).until(() -> log(each).logStartOffset() == 2);
    }
  }

  /** Copies two old records and a new one, all with the same key. */
  private static MirrorInfo aged(
      String topic, Map<String, String> configs, long oldMillis, int firstBytes) {
    MirrorInfo mirror = created(topic, configs);
    var builder = new RecordBatchBuilder(Compression.NONE, RecordBatch.BYTES_MAX);
    List<RecordBatch> batches = new ArrayList<>();
    for (int bytes : List.of(firstBytes, 1, 1)) {
      builder.append(1, new byte[1], new byte[bytes], List.of());
      batches.add(RecordBatch.at(builder.build(), 0));
    }
    admin
        .mirrors()
        .append(
            mirror,
            0,
            0,
            new DatedBatches(
                batches, List.of(oldMillis, oldMillis, MirroredBatches.UNKNOWN_TIME), false));
    return mirror;
  }

  private static MirrorInfo created(String topic, Map<String, String> configs) {
    MirrorInfo mirror = admin.mirrors().create(topic, "test", "test", List.of(0L));
    if (!configs.isEmpty()) {
      admin.alterTopicConfigs(topic, configs, List.of(), /* allowDataLoss= */ true);
    }
    return mirror;
  }

  /** The log starts at 0, as that of an old compacted topic does. */
  private static MirrorInfo filled(String topic, Map<String, String> configs) {
    MirrorInfo mirror = created(topic, configs);
    admin.mirrors().append(mirror, 0, 0, List.of(record(2), record(3), record(9)), START + 20);
    return mirror;
  }

  private static void extend(MirrorInfo mirror) {
    admin.mirrors().append(mirror, 0, START + 20, List.of(record(25)), START + 30);
  }

  private static LogRecord record(long number) {
    return new LogRecord(START + number, number, new byte[1], new byte[1], List.of());
  }

  private static List<Long> offsets(String topic) {
    List<Long> offsets = new ArrayList<>();
    try (Replay replay =
        Replay.open(
            config,
            ReplayRange.between(
                cut(topic, new LogPosition.Start()), cut(topic, new LogPosition.End())))) {
      replay.forEachRemaining(each -> offsets.add(each.offset() - START));
    }
    return offsets;
  }

  private static Cut cut(String topic, LogPosition position) {
    return admin.cut(List.of(topic), position);
  }

  private static PartitionLog log(MirrorInfo mirror) {
    return CLUSTER.node(1).replica().log(new PartitionId(mirror.topicId(), 0));
  }
}
