package dev.funes.kafka.consumer;

import dev.funes.broker.ListenerContext;
import dev.funes.kafka.api.KafkaApi;
import dev.funes.kafka.share.ShareAdmin;
import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Lists the APIs of this package. */
public final class ConsumerApis {
  private ConsumerApis() {}

  public static List<KafkaApi> of(ListenerContext node, ShareAdmin shares) {
    ConsumerGroupHeartbeatHandler heartbeats =
        new ConsumerGroupHeartbeatHandler(node.broker(), node.clock().steady(), shares);
    ConsumerGroupDescribeHandler descriptions = new ConsumerGroupDescribeHandler(node.broker());
    return List.of(
        KafkaApi.of(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            0,
            1,
            ConsumerGroupHeartbeatRequestData.class,
            heartbeats::heartbeat),
        KafkaApi.of(
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            0,
            1,
            ConsumerGroupDescribeRequestData.class,
            descriptions::describe));
  }
}
