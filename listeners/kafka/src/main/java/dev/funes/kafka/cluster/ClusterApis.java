package dev.funes.kafka.cluster;

import dev.funes.broker.Broker;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.TopicAutoCreation;
import dev.funes.kafka.api.KafkaApi;
import java.util.List;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Lists the APIs of this package. */
public final class ClusterApis {
  private ClusterApis() {}

  public static List<KafkaApi> of(ListenerContext node) {
    Broker broker = node.broker();
    return List.of(
        KafkaApi.of(
            ApiKeys.METADATA,
            0,
            13,
            MetadataRequestData.class,
            new MetadataHandler(broker, node.component(TopicAutoCreation.class))::handle),
        KafkaApi.of(
            ApiKeys.FIND_COORDINATOR,
            0,
            6,
            FindCoordinatorRequestData.class,
            new FindCoordinatorHandler(broker)::handle),
        KafkaApi.of(
            ApiKeys.DESCRIBE_CLUSTER,
            0,
            2,
            DescribeClusterRequestData.class,
            new DescribeClusterHandler(broker)::handle),
        KafkaApi.of(
            ApiKeys.DESCRIBE_LOG_DIRS,
            1,
            5,
            DescribeLogDirsRequestData.class,
            new LogDirsHandler(broker)::handle),
        KafkaApi.of(
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            0,
            1,
            AlterPartitionReassignmentsRequestData.class,
            new AlterReassignmentsHandler(broker)::handle),
        KafkaApi.of(
            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
            0,
            0,
            ListPartitionReassignmentsRequestData.class,
            new ReassignmentsHandler(broker)::handle));
  }
}
