package dev.funes.server.access;

import static dev.funes.server.access.SecureClients.WAIT_MAX;
import static dev.funes.server.access.SecureClients.denial;
import static dev.funes.server.access.SecureClients.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.Consumer;
import dev.funes.client.LogPosition;
import dev.funes.client.OffsetsAt;
import dev.funes.client.Producer;
import dev.funes.client.Replay;
import dev.funes.client.ReplayRange;
import dev.funes.client.Replier;
import dev.funes.client.Reply;
import dev.funes.client.Requester;
import dev.funes.client.ResetTo;
import dev.funes.client.ResetTopic;
import dev.funes.client.Subscription;
import dev.funes.client.TopicInfo;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.proto.v1.AlterUserRequest;
import dev.funes.proto.v1.GroupServiceGrpc;
import dev.funes.server.testing.FunesCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the Java client can do and see with few permissions. */
@Tag("cluster")
final class ClientAccessTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withSecurity();

  private static final TopicPartition OPEN = new TopicPartition("app.open", 0);
  private static final TopicPartition SECRET = new TopicPartition("app.secret", 0);

  private static SecureClients clients;
  private static Admin admin;

  @BeforeAll
  static void createTopics() {
    clients = new SecureClients(CLUSTER);
    admin = clients.admin();
    clients.createTopics("app.open", "app.secret", "orders");
  }

  @AfterAll
  static void close() {
    clients.close();
  }

  @Test
  void writeOnATopicSufficesToProduce() {
    clients.grant("writer", "WRITE topic orders");
    try (Producer producer = Producer.open(clients.config("writer"))) {
      assertThat(producer.send(record("orders")).join().offset()).isPositive();
      assertThat(denial(() -> producer.send(record("app.secret")).join())).contains("app.secret");
      assertThat(producer.send(record("orders")).join().offset()).isPositive();
    }
    try (Consumer consumer = Consumer.open(clients.config("writer"), null)) {
      consumer.assign(List.of(new TopicPartition("orders", 0)));
      assertThat(denial(() -> consumer.poll(WAIT_MAX)))
          .contains("user writer has no READ permission on topic orders");
    }
  }

  @Test
  void readOnTopicAndGroupSufficesToConsumeAndReplay() {
    clients.grant("reader", "READ topic app.open", "READ group readers");
    ClientConfig config = clients.config("reader");
    try (Consumer consumer = Consumer.open(config, "readers")) {
      consumer.subscribe(Subscription.to("app.open"));
      assertThat(consumer.poll(WAIT_MAX)).hasSize(1);
      consumer.commit();
    }
    try (Admin reader = Admin.open(config);
        Producer producer = Producer.open(config)) {
      List<String> topics = List.of("app.open");
      ReplayRange range =
          ReplayRange.between(
              reader.cut(topics, new LogPosition.Start()),
              reader.cut(topics, new LogPosition.End()));
      try (Replay replay = Replay.open(config, range)) {
        assertThat(replay.hasNext()).isTrue();
      }
      assertThat(reader.committedOffsets("readers"))
          .extracting(CommittedOffset::offset)
          .containsExactly(1L);
      assertThat(reader.listTopics()).extracting(TopicInfo::name).containsExactly("app.open");
      assertThat(denial(() -> producer.send(record("app.open")).join()))
          .contains("no WRITE permission");
    }
  }

  @Test
  void requestReplyNeedsOnlyItsTopicsAndGroup() throws InterruptedException {
    clients.createTopics("ask");
    clients.grant("asker", "WRITE topic ask", "READ topic ask.*", "CREATE topic ask.*");
    clients.grant("answerer", "READ topic ask", "WRITE topic ask.*", "READ group ask*");
    try (Replier replier = Replier.open(clients.config("answerer"), "ask", _ -> new byte[7]);
        Requester requester = Requester.open(clients.config("asker"))) {
      CompletableFuture<Reply> reply = requester.request("ask", null, new byte[1], WAIT_MAX);
      await()
          .atMost(WAIT_MAX)
          .until(
              () -> admin.listTopics().stream().anyMatch(each -> each.name().startsWith("ask.")));
      Thread thread = Thread.ofPlatform().start(replier::run);
      try {
        assertThat(reply.join().value()).hasSize(7);
      } finally {
        replier.stop();
        thread.join();
      }
    }
  }

  @Test
  void aPatternMatchesOnlyTheTopicsThatTheMemberMayDescribe() {
    clients.grant("matcher", "READ topic app.open", "READ group patterns");
    try (Consumer consumer = Consumer.open(clients.config("matcher"), "patterns")) {
      consumer.subscribe(Subscription.toPattern("app\\..*"));
      awaitAssignment(consumer, OPEN);

      clients.grant("matcher", "READ topic app.secret");
      awaitAssignment(consumer, OPEN, SECRET);
    }
  }

  @Test
  void aMemberThatReplacesAnotherDoesNotLearnItsTopics() {
    clients.grant("heir", "READ topic app.open", "READ group heirs");
    String join = "join {group: 'heirs' instance_id: 'one' topics: '%s'}";
    RawStream first =
        new RawStream(
            clients.channel("admin", 1),
            GroupServiceGrpc.getMemberMethod(),
            join.formatted("app.secret"));
    assertThat(first.next()).contains("joined");
    assertThat(first.next()).contains("app.secret");

    RawStream heir =
        new RawStream(
            clients.channel("heir", 1),
            GroupServiceGrpc.getMemberMethod(),
            join.formatted("app.open"));
    assertThat(heir.next()).contains("joined");
    assertThat(heir.next()).contains("UNKNOWN_MEMBER").doesNotContain("app.secret");
    await().atMost(WAIT_MAX).until(() -> admin.describeGroup("heirs").members().isEmpty());
  }

  @Test
  void anotherUsersGroupIsOutOfReach() {
    commitBoth("theirs");
    clients.grant("intruder", "ALL topic *", "ALL group mine");
    try (Admin intruder = Admin.open(clients.config("intruder"));
        Consumer consumer = Consumer.open(clients.config("intruder"), "theirs")) {
      denial(() -> {
        consumer.subscribe(Subscription.to("app.open"));
        consumer.awaitJoined(WAIT_MAX);
      });
      denial(() -> intruder.commitOffsets("theirs", List.of(CommittedOffset.of(OPEN, 0))));
      denial(() -> intruder.deleteGroup("theirs"));
      assertThat(intruder.listGroups()).isEmpty();
    }
    assertThat(offsets("theirs")).containsExactly(1L, 1L);
  }

  @Test
  void aMemberCannotCommitATopicThatItMayNotRead() {
    clients.grant("committer", "READ topic app.open", "READ group commits");
    RawStream member =
        new RawStream(
            clients.channel("committer", 1),
            GroupServiceGrpc.getMemberMethod(),
            "join {group: 'commits' topics: 'app.open'}");
    assertThat(member.next()).contains("joined");
    assertThat(member.next()).contains("app.open");

    member.send("commit {generation: 1 offsets {topic: 'app.secret' offset: 1}}");
    assertThat(member.next()).contains("PERMISSION_DENIED");
    member.send("commit {generation: 1 offsets {topic: 'app.open' offset: 1}}");
    assertThat(member.next()).contains("committed").doesNotContain("error");
    member.cancel();
  }

  @Test
  void aChangeOfOffsetsNeedsEveryTopicThatItAffects() {
    commitBoth("mixed");
    admin.putBookmark("mixed", "both", false);
    admin.resetOffsets("mixed", List.of(), new ResetTo.Start(), false);
    clients.grant("partial", "READ topic app.open", "ALL group mixed");
    try (Admin partial = Admin.open(clients.config("partial"))) {
      assertThat(
              List.of(
                  denial(() -> partial.resetOffsets("mixed", List.of(), new ResetTo.End(), false)),
                  denial(() ->
                      partial.resetOffsets("mixed", List.of(), new ResetTo.Bookmark("both"), true)),
                  denial(() -> partial.undoReset("mixed", false)),
                  denial(() -> partial.deleteOffsets("mixed", List.of())),
                  denial(() -> partial.putBookmark("mixed", "mine", false)),
                  denial(() -> partial.deleteBookmark("mixed", "both"))))
          .noneMatch(message -> message.contains("secret"));
      assertThat(offsets("mixed")).containsExactly(0L, 0L);

      partial.resetOffsets("mixed", List.of(ResetTopic.all("app.open")), new ResetTo.End(), false);
      assertThat(offsets("mixed")).containsExactly(1L, 0L);
      partial.undoReset("mixed", false);
      assertThat(offsets("mixed")).containsExactly(0L, 0L);

      clients.grant("partial", "READ topic app.secret");
      partial.resetOffsets("mixed", List.of(), new ResetTo.Bookmark("both"), false);
      assertThat(offsets("mixed")).containsExactly(1L, 1L);
      partial.putBookmark("mixed", "both", true);
      partial.putBookmark("mixed", "new", true);
      assertThat(partial.deleteOffsets("mixed", List.of())).isEqualTo(2);
    }
  }

  @Test
  void descriptionsOfAGroupOmitHiddenTopics() {
    commitBoth("watched");
    admin.putBookmark("watched", "both", false);
    admin.resetOffsets("watched", List.of(), new ResetTo.Start(), false);
    clients.grant("watcher", "DESCRIBE topic app.open", "DESCRIBE group watched");
    try (Admin watcher = Admin.open(clients.config("watcher"));
        Consumer consumer = Consumer.open(clients.config("admin"), "watched")) {
      consumer.subscribe(Subscription.to("app.open", "app.secret"));
      awaitAssignment(consumer, OPEN, SECRET);

      assertThat(
              Stream.of(
                      watcher.describeGroup("watched"),
                      watcher.committedOffsets("watched"),
                      watcher.committedOffsetsAt("watched", new OffsetsAt.Bookmark("both")),
                      watcher.offsetHistory("watched", 0, 0, false),
                      watcher.bookmarks("watched"))
                  .map(Object::toString))
          .allSatisfy(text -> assertThat(text).contains("app.open").doesNotContain("secret"));
    }
  }

  @Test
  void topicConfigsNeedDescribeConfigs() {
    admin.alterTopicConfigs("orders", Map.of("max.message.bytes", "65536"), Set.of());
    clients.grant("curious", "DESCRIBE topic orders");
    try (Admin curious = Admin.open(clients.config("curious"))) {
      assertThat(curious.topic("orders").configs()).isEmpty();
      clients.grant("curious", "DESCRIBE_CONFIGS topic orders");
      assertThat(curious.topic("orders").configs()).containsKey("max.message.bytes");
    }
  }

  @Test
  void denialsAndChangesAreAuditedButFilteringIsNot() {
    clients.grant("audited", "CREATE topic fresh");
    var _ =
        clients
            .security()
            .alterUser(
                AlterUserRequest.newBuilder()
                    .setName("newcomer")
                    .setPassword("planted-marker")
                    .build());
    try (Admin audited = Admin.open(clients.config("audited"))) {
      assertThat(audited.listTopics()).isEmpty();
      denial(() -> audited.deleteTopic("orders"));
      audited.createTopic("fresh", 1, TopicSettings.DEFAULTS);
    }

    Path log = Objects.requireNonNull(CLUSTER.node(1).config().security()).auditLog();
    await()
        .atMost(WAIT_MAX)
        .until(() ->
            Files.readAllLines(log).stream()
                .anyMatch(line -> line.contains("CreateTopic") && line.contains("fresh")));
    assertThat(log)
        .content()
        .contains("AlterUser", "newcomer", "AddAcls")
        .doesNotContain("planted-marker");
    assertThat(log)
        .content()
        .satisfies(all ->
            assertThat(
                    all.lines()
                        .filter(
                            line -> line.contains("\"audited\"") && line.contains("\"denied\"")))
                .singleElement()
                .asString()
                .contains("DELETE", "orders"));
  }

  private static void commitBoth(String group) {
    admin.commitOffsets(group, List.of(CommittedOffset.of(OPEN, 1), CommittedOffset.of(SECRET, 1)));
  }

  private static List<Long> offsets(String group) {
    return admin.committedOffsets(group).stream().map(CommittedOffset::offset).toList();
  }

  private static void awaitAssignment(Consumer consumer, TopicPartition... partitions) {
    await()
        .pollInSameThread()
        .atMost(WAIT_MAX)
        .untilAsserted(() -> {
          var _ = consumer.poll(Duration.ofMillis(10));
          assertThat(consumer.assignment()).containsExactlyInAnyOrder(partitions);
        });
  }
}
