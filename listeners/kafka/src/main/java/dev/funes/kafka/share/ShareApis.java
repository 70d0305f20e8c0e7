package dev.funes.kafka.share;

import dev.funes.broker.Broker;
import dev.funes.broker.ListenerContext;
import dev.funes.kafka.api.KafkaApi;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The share groups of one node, and the APIs of this package. */
public record ShareApis(List<KafkaApi> apis, ShareAdmin admin) {
  private static final int EXPIRY_INTERVAL_SECONDS = 1;

  public static ShareApis of(ListenerContext node) {
    Broker broker = node.broker();
    InstantSource clock = node.clock().steady();
    ShareGroups groups = new ShareGroups(broker);
    GroupQueues queues = new GroupQueues(broker, node.clock().expiry(), groups);
    ShareGroupMembers members = new ShareGroupMembers();
    members.registerCapacity(broker.metrics().registry());
    ShareSessions sessions = new ShareSessions();
    SessionAccess access = new SessionAccess(broker, clock, groups, queues);
    OffsetChanges changes = new OffsetChanges(broker, groups, queues, members);
    new ShareExpiry(node, groups, queues, members).start();
    node.timer()
        .every(
            "expire share group members",
            TimeUnit.SECONDS.toMillis(EXPIRY_INTERVAL_SECONDS),
            () -> members.expire(clock.millis()));
    List<KafkaApi> apis =
        List.of(
            KafkaApi.of(
                ApiKeys.SHARE_GROUP_HEARTBEAT,
                1,
                1,
                ShareGroupHeartbeatRequestData.class,
                new ShareGroupHeartbeatHandler(broker, clock, groups, queues, members)::heartbeat),
            KafkaApi.of(
                ApiKeys.SHARE_GROUP_DESCRIBE,
                1,
                1,
                ShareGroupDescribeRequestData.class,
                new ShareGroupDescribeHandler(broker, groups, members)::describe),
            KafkaApi.of(
                ApiKeys.SHARE_FETCH,
                1,
                2,
                ShareFetchRequestData.class,
                new ShareFetchHandler(broker, node.executor(), sessions, access)::handle),
            KafkaApi.of(
                ApiKeys.SHARE_ACKNOWLEDGE,
                1,
                2,
                ShareAcknowledgeRequestData.class,
                new AcknowledgeHandler(sessions, access)::handle),
            KafkaApi.of(
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                0,
                1,
                DescribeShareGroupOffsetsRequestData.class,
                new OffsetDescriptions(broker, groups, queues)::describe),
            KafkaApi.of(
                ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                0,
                0,
                AlterShareGroupOffsetsRequestData.class,
                changes::alter),
            KafkaApi.of(
                ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
                0,
                0,
                DeleteShareGroupOffsetsRequestData.class,
                changes::delete));
    return new ShareApis(apis, new ShareAdmin(broker, groups, queues, members));
  }
}
