package dev.funes.kafka.classic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The APIs of classic groups at every version, and requests that the Java client does not send. */
@Tag("portable")
@Tag("cluster")
final class ClassicProtocolTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  /** Not a valid subscription or assignment: it announces far more topics than follow. */
  private static final byte[] OPAQUE = {0, 0, 127, -1, -1, -1, -1, -1, 7};

  private static final Set<Errors> RETRIABLE =
      Set.of(Errors.NOT_COORDINATOR, Errors.COORDINATOR_NOT_AVAILABLE);

  private final KafkaSocket socket = new KafkaSocket(BROKER.address());

  @AfterEach
  void closeSocket() throws IOException {
    socket.close();
  }

  @Test
  void aMemberJoinsSyncsAndLeavesAtEveryVersion() {
    for (int version = 0; version <= 9; version++) {
      String group = "version-" + version;
      JoinGroupResponseData joined = join(request(group), version);
      if (version >= 4) {
        assertThat(Errors.forCode(joined.errorCode())).isEqualTo(Errors.MEMBER_ID_REQUIRED);
        joined = join(request(group).setMemberId(joined.memberId()), version);
      }
      String id = joined.memberId();
      assertThat(joined.errorCode()).isZero();
      assertThat(joined.leader()).isEqualTo(id);
      assertThat(joined.protocolName()).isEqualTo("custom");
      assertThat(joined.members().getFirst().metadata()).isEqualTo(OPAQUE);
      assertThat(describe(group, version).groupState()).isEqualTo("CompletingRebalance");

      assertThat(sync(group, id, 2, version).errorCode())
          .isEqualTo(Errors.ILLEGAL_GENERATION.code());
      assertThat(sync(group, id, 1, version).assignment()).isEqualTo(OPAQUE);
      assertThat(heartbeat(group, id, version)).isEqualTo(Errors.NONE);
      DescribedGroup described = describe(group, version);
      assertThat(described.groupState()).isEqualTo("Stable");
      assertThat(described.members().getFirst().memberAssignment()).isEqualTo(OPAQUE);

      assertThat(leave(group, id, version)).isEqualTo(Errors.NONE);
      assertThat(leave(group, id, version)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
      assertThat(heartbeat(group, id, version)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
      assertThat(describe(group, version).groupState()).isEqualTo("Empty");
    }
  }

  @Test
  void aCommitIsValidatedByInstanceIdGenerationAndPhase() {
    BROKER.topic("orders", 1, Map.of());
    String former = join(request("commits").setGroupInstanceId("a"), 5).memberId();
    assertThat(commit(former, 1)).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
    assertThat(sync("commits", former, 1, 5).errorCode()).isZero();
    assertThat(commit(former, 0)).isEqualTo(Errors.ILLEGAL_GENERATION);
    assertThat(commit(former, 1)).isEqualTo(Errors.NONE);

    String successor = join(request("commits").setGroupInstanceId("a"), 5).memberId();
    assertThat(commit(former, 1)).isEqualTo(Errors.FENCED_INSTANCE_ID);
    assertThat(commit(successor, 1)).isEqualTo(Errors.NONE);
  }

  @Test
  void aRejectedJoinCreatesNoGroup() {
    JoinGroupRequestData tooLarge = request("bad");
    tooLarge.protocols().find("custom").setMetadata(new byte[(1 << 20) + 1]);
    for (int version : new int[] {0, 9}) {
      assertThat(error(request(""), version)).isEqualTo(Errors.INVALID_GROUP_ID);
      assertThat(error(request("bad").setSessionTimeoutMs(-1), version))
          .isEqualTo(Errors.INVALID_SESSION_TIMEOUT);
      assertThat(error(request("bad").setProtocolType(""), version))
          .isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
      assertThat(error(request("bad").setMemberId("invented"), version))
          .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
      if (TestBroker.isFunes()) {
        assertThat(error(tooLarge, version)).isEqualTo(Errors.INVALID_REQUEST);
      }
    }

    TestBroker.onlyFunes("Kafka keeps an empty group");
    assertThat(describe("bad", 5))
        .extracting(DescribedGroup::groupState, DescribedGroup::errorCode)
        .containsExactly("Dead", (short) 0);
    assertThat(describe("bad", 6).errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
  }

  @Test
  void bytesThatAreNotTheConsumerProtocolAreDescribedWithoutPartitions() {
    String id = join(request("opaque"), 0).memberId();
    assertThat(sync("opaque", id, 1, 0).errorCode()).isZero();

    try (Admin admin =
        Admin.open(ClientConfig.builder().servers(BROKER.cluster().addresses()).build())) {
      var group = admin.describeGroup("opaque");
      assertThat(group.members().getFirst().topics()).isEmpty();
      assertThat(group.partitions()).isEmpty();
    }
  }

  @Test
  void aSessionExpiresWithoutAnyFurtherRequestOfTheMember() {
    assertThat(
            error(
                request("silent")
                    .setSessionTimeoutMs(TestBroker.isFunes() ? 1_000 : 6_000)
                    .setRebalanceTimeoutMs(600_000),
                1))
        .isEqualTo(Errors.NONE);

    await()
        .atMost(PollingMember.TIMEOUT)
        .until(() -> describe("silent", 0).groupState().equals("Empty"));
  }

  private static JoinGroupRequestData request(String group) {
    JoinGroupRequestData request =
        new JoinGroupRequestData()
            .setGroupId(group)
            .setSessionTimeoutMs(600_000)
            .setRebalanceTimeoutMs(600_000)
            // Kafka fails on a subscription that it cannot parse.
            .setProtocolType(TestBroker.isFunes() ? "consumer" : "custom");
    request.protocols().add(new JoinGroupRequestProtocol().setName("custom").setMetadata(OPAQUE));
    return request;
  }

  /** Retries while the new cluster elects its leaders. */
  private JoinGroupResponseData join(JoinGroupRequestData request, int version) {
    return await()
        .atMost(PollingMember.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .until(
            () -> socket.call(request, version, new JoinGroupResponseData()),
            response -> !RETRIABLE.contains(Errors.forCode(response.errorCode())));
  }

  private Errors error(JoinGroupRequestData request, int version) {
    return Errors.forCode(join(request, version).errorCode());
  }

  private SyncGroupResponseData sync(String group, String id, int generation, int version) {
    var request =
        new SyncGroupRequestData()
            .setGroupId(group)
            .setMemberId(id)
            .setGenerationId(generation)
            .setProtocolType(request(group).protocolType())
            .setProtocolName("custom")
            .setAssignments(
                List.of(new SyncGroupRequestAssignment().setMemberId(id).setAssignment(OPAQUE)));
    return socket.call(request, Math.min(version, 5), new SyncGroupResponseData());
  }

  private Errors commit(String id, int generation) {
    var topic =
        new OffsetCommitRequestTopic()
            .setName("orders")
            .setPartitions(List.of(new OffsetCommitRequestPartition()));
    var request =
        new OffsetCommitRequestData()
            .setGroupId("commits")
            .setMemberId(id)
            .setGroupInstanceId("a")
            .setGenerationIdOrMemberEpoch(generation)
            .setTopics(List.of(topic));
    var response = socket.call(request, 7, new OffsetCommitResponseData());
    return Errors.forCode(response.topics().getFirst().partitions().getFirst().errorCode());
  }

  private Errors heartbeat(String group, String id, int version) {
    var request = new HeartbeatRequestData().setGroupId(group).setMemberId(id).setGenerationId(1);
    return Errors.forCode(
        socket.call(request, Math.min(version, 4), new HeartbeatResponseData()).errorCode());
  }

  private Errors leave(String group, String id, int version) {
    var request = new LeaveGroupRequestData().setGroupId(group);
    if (version < 3) {
      return Errors.forCode(
          socket.call(request.setMemberId(id), version, new LeaveGroupResponseData()).errorCode());
    }
    request.members().add(new MemberIdentity().setMemberId(id));
    var response = socket.call(request, Math.min(version, 5), new LeaveGroupResponseData());
    assertThat(response.errorCode()).isZero();
    return Errors.forCode(response.members().getFirst().errorCode());
  }

  private DescribedGroup describe(String group, int version) {
    var request = new DescribeGroupsRequestData().setGroups(List.of(group));
    return socket
        .call(request, Math.min(version, 6), new DescribeGroupsResponseData())
        .groups()
        .getFirst();
  }
}
