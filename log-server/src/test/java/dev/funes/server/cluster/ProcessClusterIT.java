package dev.funes.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.funes.client.Admin;
import dev.funes.client.LogPosition;
import dev.funes.client.NodeAddress;
import dev.funes.client.RaftGroupDescription;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.log.ContentDigest;
import dev.funes.log.SegmentDump;
import dev.funes.proto.v1.ErrorCode;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import dev.funes.proto.v1.Record;
import dev.funes.proto.v1.RecordList;
import dev.funes.server.Load;
import dev.funes.server.TestClients;
import dev.funes.testing.LiveDirectory;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three node processes with separate Raft directories are killed with SIGKILL under load: first
 * one, then all.
 */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ProcessClusterIT {
  private static final int PARTITIONS = 4;
  private static final int ENOUGH = 100;

  /** Longer than it takes to delete a topic and create it again, and shorter than an election. */
  private static final int LATE_MILLIS = 500;

  private static ProcessCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    cluster = ProcessCluster.start(directory, "raft-data: " + directory + "/raft-{id}");
  }

  @AfterAll
  static void close() throws InterruptedException {
    cluster.close();
  }

  @Test
  @Order(3)
  void survivesTheKillOfOneNodeAndOfAll() throws Exception {
    try (Admin admin = Admin.open(TestClients.config(cluster.servers()))) {
      admin.createTopic("killed", PARTITIONS, TopicSettings.DEFAULTS);
    }

    try (Load load = Load.start(cluster.servers(), "killed", PARTITIONS)) {
      load.awaitMore(ENOUGH);
      cluster.kill(1);
      load.awaitMore(ENOUGH);
      cluster.start(1);
      load.awaitMore(ENOUGH);
      for (int node = 1; node <= 3; node++) {
        cluster.kill(node);
      }
      for (int node = 1; node <= 3; node++) {
        cluster.start(node);
      }
      load.awaitMore(ENOUGH);
      load.stop();
      cluster.awaitHealthy();
      load.assertAllIsThereOnce();
    }

    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> {
          Map<String, ContentDigest> first = digests(1);
          assertThat(first).hasSize(PARTITIONS);
          assertThat(digests(2)).isEqualTo(first);
          assertThat(digests(3)).isEqualTo(first);
        });
  }

  /** The response must not wait for the connection to time out, which takes at least 15 s. */
  @Test
  @Order(2)
  void aRequestForwardedToAnUnreachableLeaderCompletesAfterFailover() throws Exception {
    NodeAddress leader;
    try (Admin admin = Admin.open(TestClients.config(cluster.servers()))) {
      admin.createTopic("cut-off", 1, TopicSettings.DEFAULTS);
      settleLeaders(admin);
      leader = admin.describeTopic("cut-off").partitions().getFirst().leader();
    }
    int other = leader.nodeId() == 1 ? 2 : 1;
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", cluster.port(other)).usePlaintext().build();
    try {
      BlockingQueue<ProduceResponse> responses = new LinkedBlockingQueue<>();
      StreamObserver<ProduceRequest> requests =
          LogServiceGrpc.newStub(channel).produce(new Answers(responses));
      requests.onNext(request("cut-off", 1));
      ProduceResponse first = responses.poll(10, TimeUnit.SECONDS);
      assertThat(first).isNotNull().matches(ProduceResponse::hasAppended);

      cluster.suspend(leader.nodeId());
      requests.onNext(request("cut-off", 2));

      ProduceResponse second = responses.poll(30, TimeUnit.SECONDS);
      assertThat(second).isNotNull();
      assertThat(second.getError().getCode()).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
      assertThat(second.getError().getMessage())
          .contains("node " + leader.nodeId() + " did not respond, and node ")
          .endsWith(" is now the leader");
      assertThat(second.getLeader().getNodeId()).isNotEqualTo(leader.nodeId());
    } finally {
      channel.shutdownNow();
      cluster.resume(leader.nodeId());
    }
  }

  /** This must hold even if the old partition's leader learns of the deletion late. */
  @Test
  @Order(1)
  void recordsForATopicThatWasCreatedAgainAreInTheNewOne() throws Exception {
    int taken = 0;
    try (Admin admin = Admin.open(TestClients.config(cluster.servers()))) {
      admin.createTopic("events", 1, TopicSettings.DEFAULTS);
      settleLeaders(admin);
      for (int round = 0; round < 12 && taken < 3; round++) {
        NodeAddress leader = admin.describeTopic("events").partitions().getFirst().leader();
        NodeAddress other = admin.describeCluster().raftGroups().getFirst().leader();
        if (leader == null || other == null || leader.equals(other)) {
          recreate(admin);
        } else if (recreateWhileSuspended(leader.nodeId(), other.nodeId())) {
          taken++;
        }
      }
    }
    assertThat(taken).isPositive();
  }

  /** Returns whether the record sent after the recreation was accepted. */
  private boolean recreateWhileSuspended(int leader, int other) throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", cluster.port(leader)).usePlaintext().build();
    try (Admin admin = Admin.open(TestClients.config("127.0.0.1:" + cluster.port(other)))) {
      BlockingQueue<ProduceResponse> responses = new LinkedBlockingQueue<>();
      StreamObserver<ProduceRequest> requests =
          LogServiceGrpc.newStub(channel).produce(new Answers(responses));
      requests.onNext(request("events", 1));
      assertThat(responses.poll(10, TimeUnit.SECONDS))
          .isNotNull()
          .matches(ProduceResponse::hasAppended);

      cluster.suspend(leader);
      CompletableFuture<Void> wakes =
          CompletableFuture.runAsync(
              () -> cluster.resume(leader),
              CompletableFuture.delayedExecutor(LATE_MILLIS, TimeUnit.MILLISECONDS));
      recreate(admin);
      requests.onNext(request("events", 2));
      wakes.join();

      ProduceResponse response = responses.poll(30, TimeUnit.SECONDS);
      assertThat(response).isNotNull();
      if (response.hasAppended()) {
        assertThat(end(admin)).isEqualTo(1);
      }
      return response.hasAppended();
    } finally {
      channel.shutdownNow();
    }
  }

  private static void recreate(Admin admin) {
    admin.deleteTopic("events");
    admin.createTopic("events", 1, TopicSettings.DEFAULTS);
  }

  private static long end(Admin admin) {
    TopicPartition partition = new TopicPartition("events", 0);
    return admin
        .listOffsets(Map.of(partition, new LogPosition.End()))
        .values()
        .iterator()
        .next()
        .offset();
  }

  /** A leadership transfer would fail the requests that are sent without a client. */
  private static void settleLeaders(Admin admin) {
    await()
        .atMost(Duration.ofSeconds(90))
        .ignoreExceptions()
        .until(() -> {
          boolean settled = true;
          for (RaftGroupDescription group : admin.describeCluster().raftGroups()) {
            int preferred = group.placement().wished().getFirst();
            if (group.leader() == null || group.leader().nodeId() != preferred) {
              settled = false;
              admin.transferLeader(group.raftGroup(), preferred);
            }
          }
          return settled;
        });
  }

  private static ProduceRequest request(String topic, long id) {
    return ProduceRequest.newBuilder()
        .setCorrelationId(id)
        .setTopic(topic)
        .setRecords(
            RecordList.newBuilder()
                .addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8("value"))))
        .build();
  }

  private record Answers(BlockingQueue<ProduceResponse> queue)
      implements StreamObserver<ProduceResponse> {
    @Override
    public void onNext(ProduceResponse response) {
      queue.add(response);
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }

  /** Returns the digest of every partition on a node's disk. */
  private Map<String, ContentDigest> digests(int node) throws IOException {
    Map<String, ContentDigest> digests = new HashMap<>();
    Path groups = cluster.data(node).resolve("groups");
    try (Stream<Path> files = LiveDirectory.walk(groups)) {
      for (Path partition : files.filter(each -> isPartition(groups.relativize(each))).toList()) {
        digests.put(partition.getFileName().toString(), digest(partition));
      }
    }
    return digests;
  }

  private static ContentDigest digest(Path partition) throws IOException {
    MessageDigest sha256;
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
    SegmentDump.walk(
        partition,
        null,
        finding -> {
          if (finding instanceof SegmentDump.Finding.Intact intact) {
            sha256.update(intact.batch());
          }
        });
    return ContentDigest.of(sha256);
  }

  /** Excludes the partitions of a checkpoint that is being copied, which are one level deeper. */
  private static boolean isPartition(Path belowGroups) {
    return belowGroups.toString().matches("[^/]+/partitions/killed-[^/]+");
  }
}
