package dev.funes.kafka.classic;

import dev.funes.broker.ClassicGroupApi;
import dev.funes.broker.ListenerContext;
import dev.funes.kafka.api.KafkaApi;
import dev.funes.kafka.share.ShareAdmin;
import java.util.List;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Lists the APIs of this package. */
public final class ClassicApis {
  private ClassicApis() {}

  public static List<KafkaApi> of(ListenerContext node, ShareAdmin shares) {
    ClassicGroupApi groups = node.broker().classicGroups();
    RebalanceHandlers rebalances = new RebalanceHandlers(groups, node.clock().steady(), shares);
    ClassicSessionHandlers sessions = new ClassicSessionHandlers(groups);
    return List.of(
        KafkaApi.of(ApiKeys.JOIN_GROUP, 0, 9, JoinGroupRequestData.class, rebalances::join),
        KafkaApi.of(ApiKeys.SYNC_GROUP, 0, 5, SyncGroupRequestData.class, rebalances::sync),
        KafkaApi.of(ApiKeys.HEARTBEAT, 0, 4, HeartbeatRequestData.class, sessions::heartbeat),
        KafkaApi.of(ApiKeys.LEAVE_GROUP, 0, 5, LeaveGroupRequestData.class, sessions::leave),
        KafkaApi.of(
            ApiKeys.DESCRIBE_GROUPS,
            0,
            6,
            DescribeGroupsRequestData.class,
            new DescribeGroupsHandler(groups, node.broker().authorizer())::describe));
  }
}
