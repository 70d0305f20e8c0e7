package dev.funes.gateway.session;

import static dev.funes.gateway.session.SessionFixtures.fence;
import static dev.funes.gateway.session.SessionFixtures.leaderOfTopic;
import static dev.funes.gateway.session.SessionFixtures.spec;
import static dev.funes.gateway.session.SessionFixtures.sweeper;
import static dev.funes.gateway.session.SessionFixtures.will;
import static dev.funes.gateway.session.TestSession.eventually;
import static dev.funes.gateway.session.TestSession.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.funes.broker.Broker;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayException.Kind;
import dev.funes.gateway.Message;
import dev.funes.gateway.NodeContexts;
import dev.funes.gateway.SessionSpec;
import dev.funes.gateway.TopicDelivery;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.pubsub.RowTableClient;
import dev.funes.proto.v1.AccessRowsResponse.Result;
import dev.funes.proto.v1.RowTable;
import dev.funes.proto.v1.StoredSession;
import dev.funes.proto.v1.TableRow;
import dev.funes.security.Principal;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class TopicSessionsTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withElectionMillis(300, 600);

  private static final Duration HOUR = Duration.ofHours(1);

  private static int running = 1;

  private final List<TestSession> opened = new ArrayList<>();

  @AfterEach
  void close() {
    opened.forEach(TestSession::close);
  }

  @Test
  void aSessionResumesOnAnotherNodeWithItsIdsAndWithoutRetainedMessages() {
    TestSession publisher = unnamed(1);
    publisher.api.publish(message("resume.a", "retained", 1, true)).join();
    publisher.publish("resume.a", "too early");
    TestSession first = persistent(2, "resume").subscribe("resume.+", 1);
    first.api.storeNotes(Set.of("note")).join();
    publisher.publish("resume.a", "acknowledged");
    publisher.publish("resume.a", "in flight");
    assertThat(first.until("in flight")).containsExactly("retained", "acknowledged", "in flight");
    first.api.acknowledge(first.deliveries.get(0).id());
    first.api.acknowledge(first.deliveries.get(1).id());
    first.close();
    publisher.publish("resume.b", "offline");

    TestSession second = persistent(3, "resume");

    assertThat(second.api.isResumed()).isTrue();
    assertThat(second.api.notes()).containsExactly("note");
    assertThat(second.until("offline")).containsExactly("in flight", "offline");
    assertThat(second.deliveries).extracting(TopicDelivery::duplicate).containsExactly(true, false);
    assertThat(second.deliveries.getFirst().id()).isEqualTo(first.deliveries.getLast().id());
  }

  @Test
  void aSubscriptionGetsTheLatestRetainedMessagesAndThenTheLog() {
    TestSession publisher = unnamed(1);
    List<String> many = IntStream.range(100, 200).mapToObj(i -> i + "x".repeat(1_000)).toList();
    for (String value : many) {
      var _ = publisher.api.publish(message("kept.n." + value.substring(0, 3), value, 1, true));
    }
    for (String each :
        List.of(
            "kept=parent", "kept.a=old", "kept.a=new", "kept.b=gone", "kept.b=", "keptx=other")) {
      String[] parts = each.split("=", -1);
      publisher.api.publish(message(parts[0], parts[1], 1, true)).join();
    }

    TestSession subscriber = unnamed(2).acknowledging().subscribe("kept.#", 1);
    publisher.api.publish(message("kept.a", "live", 1, true)).join();

    assertThat(subscriber.until("live"))
        .isEqualTo(
            Stream.of(List.of("parent", "new"), many, List.of("live"))
                .flatMap(List::stream)
                .toList());
    assertThat(subscriber.deliveries.stream().filter(TopicDelivery::retained)).hasSize(102);
  }

  @Test
  void aSlowSubscriberCatchesUpFromTheLogWithoutHoldingOthersBack() {
    TestSession slow = unnamed(2).acknowledging().subscribe("slow", 1);
    slow.ready = false;
    TestSession fast = unnamed(2).acknowledging().subscribe("slow", 0);
    List<String> values = IntStream.range(0, 30).mapToObj(i -> i + "x".repeat(100_000)).toList();
    Futures.all(
            values.stream()
                .map(value -> fast.api.publish(message("slow", value, 1, false)))
                .toList())
        .join();
    assertThat(fast.until(values.getLast()).equals(values)).isTrue();

    slow.ready = true;
    slow.api.resume();
    fast.publish("slow", "end");

    assertThat(slow.until("end").subList(0, 30).equals(values)).isTrue();
    assertThat(slow.deliveries).hasSize(31);
    assertThat(broker(2).metrics().registry().get("funes.pubsub.rereads").counter().count())
        .isPositive();
  }

  @Test
  void aTakeoverEndsTheOldConnectionAndPublishesItsWillUnlessThatIsDelayed() {
    TestSession watcher = unnamed(1).acknowledging().subscribe("will.taken", 1);
    TestSession first =
        open(1, spec("taken", false, HOUR, will("will.taken", "at once", Duration.ZERO)));
    TestSession second = open(2, spec("taken", false, HOUR, will("will.taken", "cancelled", HOUR)));
    TestSession third =
        open(2, spec("taken", false, HOUR, will("will.taken", "session ended", HOUR)));
    TestSession clean =
        open(3, spec("taken", true, HOUR, will("will.taken", "withdrawn", Duration.ZERO)));
    clean.api.close(false).join();
    open(1, spec("taken", false, HOUR, will("will.taken", "delayed", Duration.ofMillis(50))))
        .close();

    assertThat(watcher.until("delayed")).containsExactly("at once", "session ended", "delayed");
    assertThat(List.of(first, second, third))
        .allMatch(each -> each.failure.join().kind() == Kind.IN_USE);
    assertThat(clean.api.isResumed()).isFalse();
  }

  @Test
  void anExpiredSessionIsDeletedAndItsWillDoesNotWaitLonger() {
    TestSession watcher = unnamed(1).subscribe("will.expired", 0);
    open(2, spec("expired", false, Duration.ofMillis(50), will("will.expired", "gone", HOUR)))
        .close();

    watcher.until("gone");
    eventually(() -> new SessionRows(broker(1).rows()).read("expired").join().isEmpty());
  }

  @Test
  void aMessageForAMissingQueueIsRejectedAndFreesItsId() {
    TopicSession session = persistent(1, "missing").api;

    assertThat(
            session
                .publishOnce(1, new Message("", "none", null, null, List.of()))
                .handle((_, failure) -> GatewayException.from(failure).kind())
                .join())
        .isEqualTo(Kind.NOT_FOUND);
    assertThat(session.release(1).join()).isFalse();
  }

  @Test
  void aChangeOfRowsIsConditionalAndRepeatableAndBounded() {
    var rows = new RowTableClient(broker(1).rows(), RowTable.ROW_TABLE_RETAINED);
    int shard = broker(1).rows().shardCount() - 1;
    ByteString key = ByteString.copyFromUtf8("test");
    ByteString value = ByteString.copyFromUtf8("value");
    List<TableRow> put = List.of(RowTableClient.put(key, value));
    List<TableRow> other = List.of(RowTableClient.put(key, key));

    assertThat(rows.change(shard, null, put, 1).join()).isEqualTo(Result.FULL);
    assertThat(rows.change(shard, null, put, Long.MAX_VALUE).join()).isEqualTo(Result.DONE);
    assertThat(rows.change(shard, null, put, Long.MAX_VALUE).join()).isEqualTo(Result.DONE);
    assertThat(rows.change(shard, null, other, Long.MAX_VALUE).join()).isEqualTo(Result.CONFLICT);
    assertThat(
            new RowTableClient(broker(2).rows(), rows.table())
                .get(shard, List.of(key))
                .join()
                .getRowsList())
        .isEqualTo(put);
    assertThat(rows.change(shard, value, List.of(RowTableClient.delete(key)), 0).join())
        .isEqualTo(Result.DONE);
  }

  @Test
  void aConnectionThatMissedItsTakeoverCannotStoreAnything() {
    TestSession fenced = persistent(1, "fenced").subscribe("fenced", 1);
    var rows = new SessionRows(broker(2).rows());
    fence(rows, "fenced");

    assertThat(
            fenced
                .api
                .storeNotes(Set.of("late"))
                .exceptionally(_ -> null)
                .thenCompose(_ -> fenced.failure)
                .join()
                .kind())
        .isEqualTo(Kind.IN_USE);
    fenced.close();
    assertThat(rows.read("fenced").join().orElseThrow().subscriptions().getNotesList()).isEmpty();
  }

  @Test
  void aConnectionThatHasLostItsRowsLeavesTheWillToTheirNewOwner() {
    TestSession watcher = unnamed(2).subscribe("will.lost", 0);
    TestSession lost =
        open(1, spec("lost", true, Duration.ZERO, will("will.lost", "late", Duration.ZERO)));
    var rows = new SessionRows(broker(2).rows());
    StoredSession head = rows.read("lost").join().orElseThrow().head();
    rows.change("lost", head, null, List.of()).join();

    SessionSweeper sweeper =
        sweeper(CLUSTER, 1, Map.of(head.getHolder(), (ConnectedTopicSession) lost.api));
    eventually(() -> {
      sweeper.checkOwn();
      return lost.failure.isDone();
    });
    lost.close();

    watcher.publish("will.lost", "end");
    assertThat(watcher.until("end")).containsExactly("end");
  }

  @Test
  void qos2IsNotRepeatedByASessionThatResumesWithoutAnExpiry() {
    TestSession watcher = unnamed(1).subscribe("last", 0);
    persistent(1, "last").api.publishOnce(1, message("last", "once", 2, false)).join();
    fence(new SessionRows(broker(2).rows()), "last");

    TestSession resumed = open(2, spec("last", false, Duration.ZERO, Optional.empty()));
    resumed.api.publishOnce(1, message("last", "once", 2, false)).join();
    resumed.publish("last", "end");

    assertThat(watcher.until("end")).containsExactly("once", "end");
  }

  @Test
  void anAnonymousSessionPassesToItsFirstUserForGood() {
    persistent(1, "adopted").api.storeNotes(Set.of("note")).join();
    var user = new Principal("ada", Principal.Kind.CERTIFICATE, Principal.NEVER, 0);

    try (var adopted =
        new TestSession(CLUSTER, 2, user, spec("adopted", false, HOUR, Optional.empty()))) {
      assertThat(adopted.api.notes()).containsExactly("note");
      assertThatThrownBy(() -> persistent(1, "adopted")).hasMessageContaining("another user");
    }
  }

  @Test
  @Order(Integer.MAX_VALUE) // The node stays down.
  void nothingIsLostOrRepeatedWithQos2WhenTheSessionsNodeAndTheLeaderAreKilled() throws Exception {
    unnamed(1).publish("crash", "creates the topic");
    int killed = leaderOfTopic(CLUSTER);
    int other = killed % 3 + 1;
    TestSession watcher = unnamed(other).acknowledging().subscribe("will.crash", 1);
    TestSession lost = persistent(killed, "crash").subscribe("crash", 2);
    lost.api.publishOnce(7, message("crash", "received", 2, false)).join();
    lost.api.publishOnce(8, message("crash", "sent", 2, false)).join();
    lost.until("sent");
    int received = lost.deliveries.getFirst().id();
    lost.api.received(received);
    eventually(() -> lost.released.contains(received));
    // A node that is killed in this process still closes its sessions, unlike after kill -9.
    var rows = new SessionRows(broker(other).rows());
    fence(rows, "crash");
    TestSession publisher = unnamed(other);
    opened.retainAll(List.of(watcher, publisher));
    List<String> values = IntStream.range(0, 300).mapToObj(Integer::toString).toList();
    List<CompletableFuture<Void>> published = new ArrayList<>();
    for (String value : values) {
      published.add(publisher.api.publish(message("crash", value, 1, false)));
      if (published.size() == 150) {
        CLUSTER.kill(killed);
        running = other;
      }
    }
    Futures.all(published).join();
    TestSession resumed = persistent(other, "crash").acknowledging();
    resumed.api.publishOnce(8, message("crash", "sent", 2, false)).join();
    assertThat(resumed.api.release(8).join()).isTrue();
    resumed.api.publishOnce(8, message("crash", "id reused", 2, false)).join();

    assertThat(resumed.until("id reused"))
        .isEqualTo(
            Stream.of(List.of("sent"), values, List.of("id reused"))
                .flatMap(List::stream)
                .toList());
    assertThat(resumed.deliveries.getFirst().id()).isEqualTo(lost.deliveries.get(1).id());
    assertThat(resumed.released).containsExactly(received);

    var dead = StoredSession.newBuilder().setHolder("dead").setNodeId(killed).setWillDelayMillis(0);
    var will = WillMessages.encode(will("will.crash", "died", Duration.ZERO).orElseThrow());
    rows.change("dead", null, dead.build(), List.of(SessionRows.will("dead", will))).join();
    List<SessionSweeper> impatient =
        List.of(sweeper(CLUSTER, other, Map.of()), sweeper(CLUSTER, other % 3 + 1, Map.of()));
    eventually(() -> {
      for (SessionSweeper sweeper : impatient) {
        sweeper.sweepLedShards();
      }
      return watcher.values().contains("died");
    });
    watcher.publish("will.crash", "end");
    assertThat(watcher.until("end")).containsExactly("died", "end");
  }

  @Nested
  class RowLimits extends RowLimitCases {
    RowLimits() {
      super(CLUSTER, running);
    }
  }

  private static Broker broker(int node) {
    return NodeContexts.of(CLUSTER, node).broker();
  }

  private TestSession unnamed(int node) {
    return open(node, spec("", true, Duration.ZERO, Optional.empty()));
  }

  private TestSession persistent(int node, String name) {
    return open(node, spec(name, false, HOUR, Optional.empty()));
  }

  private TestSession open(int node, SessionSpec spec) {
    opened.add(new TestSession(CLUSTER, node, Principal.ANONYMOUS, spec));
    return opened.getLast();
  }
}
