package dev.funes.kafka.topic;

import dev.funes.broker.Broker;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.TopicAutoCreation;
import dev.funes.kafka.api.KafkaApi;
import dev.funes.kafka.share.ShareAdmin;
import java.util.List;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Lists the APIs of this package. */
public final class TopicApis {
  private TopicApis() {}

  public static List<KafkaApi> of(ListenerContext node, ShareAdmin shares) {
    Broker broker = node.broker();
    TopicAutoCreation autoCreation = node.component(TopicAutoCreation.class);
    BrokerConfigs brokerConfigs = new BrokerConfigs(node);
    TopicCreationHandlers creations =
        new TopicCreationHandlers(broker, brokerConfigs, autoCreation.partitions());
    TopicDeletionHandlers deletions = new TopicDeletionHandlers(broker);
    ConfigChanges changes = new ConfigChanges(broker.topics(), shares);
    return List.of(
        KafkaApi.of(
            ApiKeys.CREATE_TOPICS, 2, 7, CreateTopicsRequestData.class, creations::createTopics),
        KafkaApi.of(
            ApiKeys.CREATE_PARTITIONS,
            0,
            3,
            CreatePartitionsRequestData.class,
            creations::createPartitions),
        KafkaApi.of(
            ApiKeys.DELETE_TOPICS, 1, 6, DeleteTopicsRequestData.class, deletions::deleteTopics),
        KafkaApi.of(
            ApiKeys.DELETE_RECORDS, 0, 2, DeleteRecordsRequestData.class, deletions::deleteRecords),
        KafkaApi.of(
            ApiKeys.DESCRIBE_CONFIGS,
            1,
            4,
            DescribeConfigsRequestData.class,
            new ConfigDescriptions(broker, brokerConfigs, shares)::describe),
        KafkaApi.of(
            ApiKeys.LIST_CONFIG_RESOURCES,
            0,
            1,
            ListConfigResourcesRequestData.class,
            new ConfigResourceListing(broker, shares)::list),
        KafkaApi.of(ApiKeys.ALTER_CONFIGS, 0, 2, AlterConfigsRequestData.class, changes::replace),
        KafkaApi.of(
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            0,
            1,
            IncrementalAlterConfigsRequestData.class,
            changes::alter));
  }
}
