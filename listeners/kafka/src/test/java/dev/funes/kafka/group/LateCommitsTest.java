package dev.funes.kafka.group;

import static dev.funes.kafka.log.LogFixture.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import dev.funes.kafka.group.CommitDelayingProxy.HeldCommit;
import dev.funes.replication.data.DataGroup;
import dev.funes.server.FunesNode;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commits that arrive after the client has given up their connection. */
@Tag("cluster")
class LateCommitsTest {
  private static final int VERSION = 9;

  @RegisterExtension
  static final TestBroker BROKER =
      new TestBroker(
          FunesCluster.ofNodes(3).withInitialRebalanceDelayMillis(0).withListener("kafka"));

  private final String group = TestBroker.newName();
  private final TopicPartition partition = new TopicPartition(BROKER.topic(1, Map.of()).name(), 0);
  private final CommitDelayingProxy proxy = new CommitDelayingProxy(BROKER.address());

  LateCommitsTest() throws IOException {}

  @AfterEach
  void closeProxy() throws IOException {
    proxy.close();
    BROKER.cluster().awaitPreferredLeaders();
  }

  @ParameterizedTest
  @CsvSource({"classic, 5", "consumer, 5", "classic, 20", "consumer, 20"})
  void aLateCommitDoesNotReplaceOneFromANewerConnection(String protocol, long late)
      throws Exception {
    try (var member = join(protocol)) {
      HeldCommit held = proxy.hold(() -> member.commitAsync(offset(late), null));
      held.disconnectClient();
      member.commitSync(offset(9));

      held.deliver();

      assertThat(committed()).isEqualTo(9);
      member.commitSync(offset(3));
      assertThat(committed()).isEqualTo(3);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void aLateCommitDoesNotUndoOneThatAnotherCoordinatorStored(String protocol) throws Exception {
    try (var member = join(protocol)) {
      HeldCommit held = proxy.hold(() -> member.commitAsync(offset(5), null));
      int first = coordinator();
      moveCoordinator(first % 3 + 1);
      held.disconnectClient();
      member.commitSync(offset(9));
      moveCoordinator(first);

      held.deliver();

      assertThat(committed()).isEqualTo(9);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void aMemberCommitsALowerOffsetOnAConnectionThatOutlivedTheCoordinator(String protocol)
      throws Exception {
    try (var member = join(protocol)) {
      member.commitSync(offset(9));
      int first = coordinator();
      moveCoordinator(first % 3 + 1);
      moveCoordinator(first);

      member.commitSync(offset(3));

      assertThat(committed()).isEqualTo(3);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lateOffsetsOfATransactionDoNotReplaceItsNewerOnes(boolean coordinatorMoves)
      throws Exception {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", proxy.addresses(), "transactional.id", group);
    try (var member = join("consumer");
        var producer =
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      ConsumerGroupMetadata metadata = member.groupMetadata();
      producer.initTransactions();
      producer.beginTransaction();
      var sent =
          new FutureTask<Void>(() -> producer.sendOffsetsToTransaction(offset(5), metadata), null);
      HeldCommit held = proxy.hold(() -> Thread.ofPlatform().start(sent));
      int first = coordinator();
      moveCoordinator(coordinatorMoves ? first % 3 + 1 : first);
      held.disconnectClient();
      sent.get();
      producer.sendOffsetsToTransaction(offset(9), metadata);
      moveCoordinator(first);

      held.deliver();
      producer.commitTransaction();

      eventually().until(() -> committed() >= 0);
      assertThat(committed()).isEqualTo(9);
    }
  }

  @Test
  void aCommitThatWaitsInTheNodeDoesNotReplaceOneFromANewerConnection() throws Exception {
    try (var member = join("consumer");
        var old = introduced();
        var replacement = introduced()) {
      var batcher = raftGroup(BROKER.cluster().node(coordinator())).batcher();
      batcher.pause();
      try {
        old.enqueue(request(member, 4), VERSION);
        old.send(request(member, 5), VERSION);
        long one = eventually().until(batcher::pendingBytes, bytes -> bytes > 0);
        replacement.send(request(member, 9), VERSION);
        eventually().until(() -> batcher.pendingBytes() >= 2 * one);
      } finally {
        batcher.resume();
      }

      assertThat(error(replacement)).isEqualTo(Errors.NONE);
      old.skipUntilClosed();
      assertThat(committed()).isEqualTo(9);
    }
  }

  /** A proxy may connect to the node only after the client has given the connection up. */
  @Test
  void aLowerCommitMustBeRepeatedIfItsConnectionHadNoResponseYet() throws Exception {
    try (var member = join("consumer")) {
      member.commitSync(offset(9));
      try (var socket = socket()) {
        socket.enqueue(request(member, 4), VERSION);
        socket.send(request(member, 5), VERSION);
        assertThat(List.of(error(socket), error(socket)))
            .containsOnly(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(committed()).isEqualTo(9);

        socket.send(request(member, 5), VERSION);

        assertThat(error(socket)).isEqualTo(Errors.NONE);
        assertThat(committed()).isEqualTo(5);
      }
    }
  }

  @Test
  void aMemberWhoseCurrentConnectionLooksReplacedCommitsOnANewOne() throws Exception {
    try (var member = join("classic");
        var socket = socket()) {
      socket.send(request(member, 5), VERSION);
      assertThat(error(socket)).isEqualTo(Errors.NONE);

      member.commitSync(offset(9));

      assertThat(committed()).isEqualTo(9);
    }
  }

  /** Sarama sends a manual commit only once, and keeps one connection to each node. */
  @ParameterizedTest
  @CsvSource({
    "rejoin, other, 3",
    "heartbeats, sarama, 3",
    "heartbeat, sarama, 9",
    "heartbeats, other, 9"
  })
  void aLowerCommitOnAnOldConnectionNeedsARoundTripWithThisCoordinator(
      String requests, String software, long expected) throws Exception {
    try (var socket = socket()) {
      var hello =
          new ApiVersionsRequestData()
              .setClientSoftwareName(software)
              .setClientSoftwareVersion("1");
      socket.call(hello, 3, new ApiVersionsResponseData());
      JoinGroupResponseData member = join(socket, "");
      sync(socket, member);
      socket.send(request(member.memberId(), member.generationId(), 9), VERSION);
      assertThat(error(socket)).isEqualTo(Errors.NONE);
      heartbeat(socket, member);
      int first = coordinator();
      moveCoordinator(first % 3 + 1);
      moveCoordinator(first);
      assertThat(committed()).isEqualTo(9);

      if (requests.equals("rejoin")) {
        member = join(socket, member.memberId());
        sync(socket, member);
      } else {
        heartbeat(socket, member);
      }
      if (requests.equals("heartbeats")) {
        heartbeat(socket, member);
      }
      socket.send(request(member.memberId(), member.generationId(), 3), VERSION);

      if (expected == 3) {
        assertThat(error(socket)).isEqualTo(Errors.NONE);
      } else {
        socket.skipUntilClosed();
      }
      assertThat(committed()).isEqualTo(expected);
    }
  }

  private JoinGroupResponseData join(KafkaSocket socket, String memberId) {
    var join =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setMemberId(memberId)
            .setProtocolType("test")
            .setSessionTimeoutMs(120_000)
            .setRebalanceTimeoutMs(120_000);
    join.protocols().add(new JoinGroupRequestProtocol().setName("any"));
    return eventually()
        .until(
            () -> socket.call(join, 2, new JoinGroupResponseData()),
            joined -> joined.errorCode() == 0);
  }

  private void sync(KafkaSocket socket, JoinGroupResponseData member) {
    var sync =
        new SyncGroupRequestData()
            .setGroupId(group)
            .setMemberId(member.memberId())
            .setGenerationId(member.generationId());
    assertThat(socket.call(sync, 1, new SyncGroupResponseData()).errorCode()).isZero();
  }

  private void heartbeat(KafkaSocket socket, JoinGroupResponseData member) {
    var heartbeat =
        new HeartbeatRequestData()
            .setGroupId(group)
            .setMemberId(member.memberId())
            .setGenerationId(member.generationId());
    socket.call(heartbeat, 1, new HeartbeatResponseData());
  }

  @Test
  void aHigherCommitNeedsNoNewConnectionAfterTheCoordinatorHasMoved() throws Exception {
    try (var member = join("consumer");
        var socket = introduced()) {
      int first = coordinator();
      moveCoordinator(first % 3 + 1);
      moveCoordinator(first);

      for (long offset : new long[] {5, 5, 9}) {
        socket.send(request(member, offset), VERSION);
        assertThat(error(socket)).isEqualTo(Errors.NONE);
      }
    }
  }

  private KafkaConsumer<String, String> join(String protocol) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            proxy.addresses(),
            "group.id",
            group,
            "group.protocol",
            protocol,
            "enable.auto.commit",
            false,
            "fetch.max.wait.ms",
            50);
    var member = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    member.subscribe(List.of(partition.topic()));
    eventually()
        .until(
            () -> member.poll(Duration.ofMillis(50)).isEmpty() && !member.assignment().isEmpty());
    return member;
  }

  private Map<TopicPartition, OffsetAndMetadata> offset(long offset) {
    return Map.of(partition, new OffsetAndMetadata(offset));
  }

  /** Returns -1 if there is no committed offset. */
  private long committed() throws Exception {
    var offsets = BROKER.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata();
    OffsetAndMetadata committed = offsets.get().get(partition);
    return committed == null ? -1 : committed.offset();
  }

  private DataGroup raftGroup(FunesNode node) {
    var replica = node.replica();
    return requireNonNull(replica.dataGroup(replica.placement().raftGroupOfConsumerGroup(group)));
  }

  private int coordinator() {
    return eventually()
        .until(
            () ->
                BROKER.cluster().nodes().stream().filter(each -> raftGroup(each).leads()).toList(),
            leaders -> leaders.size() == 1)
        .getFirst()
        .replica()
        .self()
        .value();
  }

  private void moveCoordinator(int to) {
    eventually()
        .ignoreExceptions()
        .until(() -> {
          FunesNode from = BROKER.cluster().node(coordinator());
          CompletableFuture<Void> moved =
              from.replica().self().value() == to
                  ? CompletableFuture.completedFuture(null)
                  : from.replica().transferLeadership(raftGroup(from).id(), new NodeId(to));
          moved.get();
          return coordinator() == to;
        });
  }

  private KafkaSocket socket() {
    return new KafkaSocket(BROKER.cluster().address("kafka", coordinator()));
  }

  private KafkaSocket introduced() {
    KafkaSocket socket = socket();
    socket.call(new ApiVersionsRequestData(), 0, new ApiVersionsResponseData());
    return socket;
  }

  private OffsetCommitRequestData request(KafkaConsumer<?, ?> member, long offset) {
    return request(
        member.groupMetadata().memberId(), member.groupMetadata().generationId(), offset);
  }

  private OffsetCommitRequestData request(String memberId, int generation, long offset) {
    var offsets =
        new OffsetCommitRequestTopic()
            .setName(partition.topic())
            .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(offset)));
    return new OffsetCommitRequestData()
        .setGroupId(group)
        .setMemberId(memberId)
        .setGenerationIdOrMemberEpoch(generation)
        .setTopics(List.of(offsets));
  }

  private static Errors error(KafkaSocket socket) {
    var response = socket.receive(new OffsetCommitResponseData(), VERSION);
    return Errors.forCode(response.topics().getFirst().partitions().getFirst().errorCode());
  }
}
