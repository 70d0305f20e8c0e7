package dev.funes.kafka.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.log.Messages;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Calls every advertised API, with and without the permissions that it declares here. */
@Tag("cluster")
final class EveryApiTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1)
          .withListener("kafka")
          .withInitialRebalanceDelayMillis(0)
          .withSecurity();

  private static final Errors TOPIC = Errors.TOPIC_AUTHORIZATION_FAILED;
  private static final Errors GROUP = Errors.GROUP_AUTHORIZATION_FAILED;
  private static final Errors ID = Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  private static final Errors WHOLE_CLUSTER = Errors.CLUSTER_AUTHORIZATION_FAILED;

  /** These need no permission. The last four return only what the principal may describe. */
  private static final Set<ApiKeys> OPEN =
      Set.of(
          ApiKeys.API_VERSIONS,
          ApiKeys.SASL_HANDSHAKE,
          ApiKeys.SASL_AUTHENTICATE,
          ApiKeys.DESCRIBE_CLUSTER,
          ApiKeys.LIST_CONFIG_RESOURCES,
          ApiKeys.LIST_GROUPS,
          ApiKeys.LIST_TRANSACTIONS);

  private static SecureKafka kafka;
  private static Map<ApiKeys, Short> advertised;

  /** A request, and the rules that it needs in the order in which they are checked. */
  private record Declared(ApiMessage request, List<String> rules) {
    ApiKeys key() {
      return ApiKeys.forId(request.apiKey());
    }
  }

  @BeforeAll
  static void createResources() throws Exception {
    kafka = new SecureKafka(CLUSTER);
    kafka.createTopics("payments");
    kafka
        .admin()
        .alterConsumerGroupOffsets(
            "billing", Map.of(new TopicPartition("payments", 0), new OffsetAndMetadata(0)))
        .all()
        .get();
    kafka.admin().fenceProducers(List.of("billing")).all().get();
    try (KafkaSocket socket = kafka.socket("stranger")) {
      advertised =
          socket
              .call(new ApiVersionsRequestData(), 0, new ApiVersionsResponseData())
              .apiKeys()
              .stream()
              .collect(
                  Collectors.toMap(api -> ApiKeys.forId(api.apiKey()), api -> api.maxVersion()));
    }
  }

  @AfterAll
  static void close() {
    kafka.close();
  }

  @Test
  void everyApiDeclaresItsPermissions() {
    assertThat(advertised.keySet())
        .hasSameElementsAs(
            Stream.concat(OPEN.stream(), declared("t", "g").stream().map(Declared::key)).toList());
  }

  @Test
  void everyApiIsDeniedInTheSameWayWhetherOrNotItsResourcesExist() throws Exception {
    kafka.grant("elsewhere", "DESCRIBE TOPIC pay", "ALL GROUP bill");
    kafka.grant(
        "banned",
        "ALL TOPIC payments",
        "ALL GROUP billing",
        "DENY ALL TOPIC *",
        "DENY ALL GROUP *");
    List<Declared> existing = declared("payments", "billing");
    List<Declared> missing = declared("no-topic", "no-group");
    try (KafkaSocket stranger = kafka.socket("stranger");
        KafkaSocket elsewhere = kafka.socket("elsewhere");
        KafkaSocket banned = kafka.socket("banned")) {
      for (int i = 0; i < existing.size(); i++) {
        Declared api = existing.get(i);
        ApiMessage response = call(stranger, api.request());
        assertThat(Stream.of(response, call(elsewhere, api.request()), call(banned, api.request())))
            .as(api.key().name)
            .allSatisfy(
                each -> assertThat(errors(each)).containsExactly(denial(api.rules().getFirst())));
        assertThat(call(stranger, missing.get(i).request()))
            .hasToString(
                response.toString().replace("payments", "no-topic").replace("billing", "no-group"));
      }
    }
  }

  @Test
  void everyApiNeedsExactlyItsPermissions() throws Exception {
    try (KafkaSocket socket = kafka.socket("exact")) {
      for (Declared api : declared("unused-topic", "unused-group")) {
        for (String rule : api.rules()) {
          assertThat(errors(call(socket, api.request())))
              .as(api.key() + " without " + rule)
              .containsExactly(denial(rule));
          kafka.grant("exact", rule);
        }
        assertThat(errors(call(socket, api.request())))
            .as(api.key().name)
            .doesNotContain(TOPIC, GROUP, ID, WHOLE_CLUSTER, Errors.UNKNOWN_SERVER_ERROR);
        kafka.revokeAll("exact");
      }
    }
  }

  @Test
  void aFetchByTopicIdNeedsThePermissionToReadThatTopic() throws Exception {
    var topics = kafka.admin().describeTopics(List.of("payments")).allTopicNames().get();
    var fetch =
        new FetchRequestData.FetchTopic()
            .setTopicId(topics.get("payments").topicId())
            .setPartitions(List.of(new FetchRequestData.FetchPartition()));
    var request = new FetchRequestData().setSessionEpoch(0).setTopics(List.of(fetch));
    int version = advertised.get(ApiKeys.FETCH);

    try (KafkaSocket socket = kafka.socket("exact")) {
      assertThat(errors(socket.call(request, version, new FetchResponseData())))
          .containsExactly(TOPIC);
      kafka.grant("exact", "READ TOPIC payments");
      var granted = socket.call(request, version, new FetchResponseData());
      assertThat(errors(granted)).isEmpty();

      kafka.revokeAll("exact");
      var inSession = new FetchRequestData().setSessionId(granted.sessionId()).setSessionEpoch(1);
      assertThat(errors(socket.call(inSession, version, new FetchResponseData())))
          .containsExactly(TOPIC);
    }
  }

  @Test
  void listsAreEmptyWithoutARule() throws IOException {
    try (KafkaSocket stranger = kafka.socket("stranger");
        KafkaSocket admin = kafka.socket("admin")) {
      for (ApiMessage list :
          List.of(
              new ListConfigResourcesRequestData(),
              new ListGroupsRequestData(),
              new ListTransactionsRequestData(),
              new MetadataRequestData().setTopics(null))) {
        assertThat(call(admin, list).toString()).containsAnyOf("payments", "billing");
        ApiMessage filtered = call(stranger, list);
        assertThat(filtered.toString()).doesNotContain("payments", "billing");
        assertThat(errors(filtered)).isEmpty();
      }
      var cluster = new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true);
      assertThat(call(stranger, cluster).toString())
          .contains("brokerId=1", "clusterAuthorizedOperations=0");
    }
  }

  @Test
  void configResourcesAreListedForThoseWhoMayDescribeTheirConfigs() throws Exception {
    var set =
        new AlterConfigOp(
            new ConfigEntry("share.delivery.count.limit", "3"), AlterConfigOp.OpType.SET);
    for (String group : List.of("shown", "hidden")) {
      var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
      kafka.admin().incrementalAlterConfigs(Map.of(resource, List.of(set))).all().get();
    }
    kafka.grant(
        "exact",
        "DESCRIBE_CONFIGS GROUP shown",
        "DESCRIBE GROUP hidden",
        "DESCRIBE TOPIC payments");

    try (KafkaSocket socket = kafka.socket("exact")) {
      var listed =
          socket.call(
              new ListConfigResourcesRequestData(), 1, new ListConfigResourcesResponseData());

      assertThat(listed.configResources())
          .map(each -> each.resourceName())
          .containsExactly("shown");
    } finally {
      kafka.revokeAll("exact");
    }
  }

  private static List<Declared> declared(String topic, String group) {
    return Stream.of(
            topicApis(topic),
            groupApis(topic, group),
            shareApis(topic, group),
            transactionApis(topic, group),
            clusterApis())
        .flatMap(List::stream)
        .toList();
  }

  private static List<Declared> topicApis(String topic) {
    var produce = new ProduceRequestData().setAcks((short) -1);
    produce
        .topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setName(topic)
                .setPartitionData(
                    List.of(
                        new ProduceRequestData.PartitionProduceData()
                            .setRecords(MemoryRecords.EMPTY))));
    var fetch =
        new FetchRequestData.FetchTopic()
            .setTopic(topic)
            .setPartitions(List.of(new FetchRequestData.FetchPartition()));
    var offsets =
        new ListOffsetsRequestData.ListOffsetsTopic()
            .setName(topic)
            .setPartitions(List.of(new ListOffsetsRequestData.ListOffsetsPartition()));
    var metadata =
        new MetadataRequestData()
            .setAllowAutoTopicCreation(false)
            .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)));
    var create = new CreateTopicsRequestData().setValidateOnly(true);
    create
        .topics()
        .add(
            new CreateTopicsRequestData.CreatableTopic()
                .setName(topic)
                .setNumPartitions(1)
                .setReplicationFactor((short) 1));
    var grow = new CreatePartitionsRequestData();
    grow.topics()
        .add(new CreatePartitionsRequestData.CreatePartitionsTopic().setName(topic).setCount(2));
    var delete = new DeleteTopicsRequestData.DeleteTopicState().setName(topic);
    var trim =
        new DeleteRecordsRequestData.DeleteRecordsTopic()
            .setName(topic)
            .setPartitions(List.of(new DeleteRecordsRequestData.DeleteRecordsPartition()));
    byte type = ConfigResource.Type.TOPIC.id();
    var configs =
        new DescribeConfigsRequestData.DescribeConfigsResource()
            .setResourceType(type)
            .setResourceName(topic);
    var replace = new AlterConfigsRequestData();
    replace
        .resources()
        .add(
            new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(type)
                .setResourceName(topic));
    var alter = new IncrementalAlterConfigsRequestData();
    alter
        .resources()
        .add(
            new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(type)
                .setResourceName(topic));
    String on = " TOPIC " + topic;
    return List.of(
        api(produce, "WRITE" + on),
        api(new FetchRequestData().setTopics(List.of(fetch)), "READ" + on),
        api(new ListOffsetsRequestData().setTopics(List.of(offsets)), "DESCRIBE" + on),
        api(metadata, "DESCRIBE" + on),
        api(create, "CREATE" + on),
        api(grow, "ALTER" + on),
        api(new DeleteTopicsRequestData().setTopics(List.of(delete)), "DELETE" + on),
        api(new DeleteRecordsRequestData().setTopics(List.of(trim)), "DELETE" + on),
        api(
            new DescribeConfigsRequestData().setResources(List.of(configs)),
            "DESCRIBE_CONFIGS" + on),
        api(replace, "ALTER_CONFIGS" + on),
        api(alter, "ALTER_CONFIGS" + on));
  }

  private static List<Declared> groupApis(String topic, String group) {
    var commit =
        new OffsetCommitRequestData.OffsetCommitRequestTopic()
            .setName(topic)
            .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()));
    var fetch =
        new OffsetFetchRequestData.OffsetFetchRequestGroup()
            .setGroupId(group)
            .setTopics(
                List.of(
                    new OffsetFetchRequestData.OffsetFetchRequestTopics()
                        .setName(topic)
                        .setPartitionIndexes(List.of(0))));
    var delete = new OffsetDeleteRequestData().setGroupId(group);
    delete
        .topics()
        .add(
            new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                .setName(topic)
                .setPartitions(
                    List.of(new OffsetDeleteRequestData.OffsetDeleteRequestPartition())));
    var heartbeat =
        new ConsumerGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("m")
            .setRebalanceTimeoutMs(60_000)
            .setSubscribedTopicNames(List.of(topic));
    String read = "READ GROUP " + group;
    String describe = "DESCRIBE GROUP " + group;
    return List.of(
        api(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group)), describe),
        api(
            new OffsetCommitRequestData().setGroupId(group).setTopics(List.of(commit)),
            read,
            "READ TOPIC " + topic),
        api(
            new OffsetFetchRequestData().setGroups(List.of(fetch)),
            describe,
            "DESCRIBE TOPIC " + topic),
        api(delete, "DELETE GROUP " + group, "READ TOPIC " + topic),
        api(new JoinGroupRequestData().setGroupId(group), read),
        api(new SyncGroupRequestData().setGroupId(group), read),
        api(new HeartbeatRequestData().setGroupId(group), read),
        api(new LeaveGroupRequestData().setGroupId(group), read),
        api(new DescribeGroupsRequestData().setGroups(List.of(group)), describe),
        api(new DeleteGroupsRequestData().setGroupsNames(List.of(group)), "DELETE GROUP " + group),
        api(new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group)), describe),
        api(heartbeat, read, "DESCRIBE TOPIC " + topic));
  }

  /** ShareProtocolTest covers the topics of a share session, which requests name by id. */
  private static List<Declared> shareApis(String topic, String consumerGroup) {
    String group = consumerGroup + "-share";
    var heartbeat =
        new ShareGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId("m")
            .setSubscribedTopicNames(List.of(topic));
    var offsets =
        new DescribeShareGroupOffsetsRequestGroup()
            .setGroupId(group)
            .setTopics(
                List.of(
                    new DescribeShareGroupOffsetsRequestTopic()
                        .setTopicName(topic)
                        .setPartitions(List.of(0))));
    var alter = new AlterShareGroupOffsetsRequestData().setGroupId(group);
    alter
        .topics()
        .add(
            new AlterShareGroupOffsetsRequestTopic()
                .setTopicName(topic)
                .setPartitions(List.of(new AlterShareGroupOffsetsRequestPartition())));
    var delete =
        new DeleteShareGroupOffsetsRequestData()
            .setGroupId(group)
            .setTopics(List.of(new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic)));
    String read = "READ GROUP " + group;
    String describe = "DESCRIBE GROUP " + group;
    return List.of(
        api(alter, read, "READ TOPIC " + topic),
        api(delete, "DELETE GROUP " + group, "READ TOPIC " + topic),
        api(heartbeat, read, "DESCRIBE TOPIC " + topic),
        api(new ShareGroupDescribeRequestData().setGroupIds(List.of(group)), describe),
        api(new ShareFetchRequestData().setGroupId(group), read),
        api(new ShareAcknowledgeRequestData().setGroupId(group), read),
        api(
            new DescribeShareGroupOffsetsRequestData().setGroups(List.of(offsets)),
            describe,
            "DESCRIBE TOPIC " + topic));
  }

  /** The transactional id has the name of the group. */
  private static List<Declared> transactionApis(String topic, String id) {
    var find =
        new FindCoordinatorRequestData().setKeyType((byte) 1).setCoordinatorKeys(List.of(id));
    var init =
        new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(60_000);
    var add = new AddPartitionsToTxnRequestData().setV3AndBelowTransactionalId(id);
    add.v3AndBelowTopics()
        .add(
            new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                .setName(topic)
                .setPartitions(List.of(0)));
    var batch =
        MemoryRecords.withTransactionalRecords(
            Compression.NONE, 7, (short) 0, 0, new SimpleRecord(new byte[1]));
    var offsets =
        new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
            .setName(topic)
            .setPartitions(
                List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()));
    var stage =
        new TxnOffsetCommitRequestData()
            .setTransactionalId(id)
            .setGroupId(id)
            .setTopics(List.of(offsets));
    var producers =
        new DescribeProducersRequestData.TopicRequest()
            .setName(topic)
            .setPartitionIndexes(List.of(0));
    String write = "WRITE TRANSACTIONAL_ID " + id;
    String describe = "DESCRIBE TRANSACTIONAL_ID " + id;
    return List.of(
        api(find, describe),
        api(init, write),
        api(add, write, "WRITE TOPIC " + topic),
        api(
            Messages.produceRequest(topic, batch).setTransactionalId(id),
            write,
            "WRITE TOPIC " + topic),
        api(
            new AddOffsetsToTxnRequestData().setTransactionalId(id).setGroupId(id),
            write,
            "READ GROUP " + id),
        api(stage, write, "READ GROUP " + id, "READ TOPIC " + topic),
        api(new EndTxnRequestData().setTransactionalId(id), write),
        api(new DescribeTransactionsRequestData().setTransactionalIds(List.of(id)), describe),
        api(
            new DescribeProducersRequestData()
                .setTopics(
                    new DescribeProducersRequestData.TopicRequestCollection(
                        List.of(producers).iterator())),
            "READ TOPIC " + topic));
  }

  private static List<Declared> clusterApis() {
    byte any = 1;
    var describeAcls =
        new DescribeAclsRequestData()
            .setResourceTypeFilter(any)
            .setPatternTypeFilter(any)
            .setOperation(any)
            .setPermissionType(any)
            .setResourceNameFilter(null)
            .setPrincipalFilter(null)
            .setHostFilter(null);
    var create =
        new CreateAclsRequestData.AclCreation()
            .setResourceType(ResourceType.TOPIC.code())
            .setResourceName("t")
            .setResourcePatternType(PatternType.LITERAL.code())
            .setPrincipal("User:nobody")
            .setHost("*")
            .setOperation(AclOperation.READ.code())
            .setPermissionType(AclPermissionType.ALLOW.code());
    var delete =
        new DeleteAclsRequestData.DeleteAclsFilter()
            .setResourceTypeFilter(any)
            .setPatternTypeFilter(any)
            .setOperation(any)
            .setPermissionType(any)
            .setResourceNameFilter(null)
            .setPrincipalFilter("User:nobody")
            .setHostFilter(null);
    var deletion =
        new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
            .setName("nobody")
            .setMechanism((byte) 1);
    var quota =
        new AlterClientQuotasRequestData.EntryData()
            .setEntity(
                List.of(
                    new AlterClientQuotasRequestData.EntityData()
                        .setEntityType("user")
                        .setEntityName("nobody")))
            .setOps(
                List.of(
                    new AlterClientQuotasRequestData.OpData()
                        .setKey("producer_byte_rate")
                        .setRemove(true)));
    String on = " CLUSTER kafka-cluster";
    return List.of(
        api(new InitProducerIdRequestData().setTransactionalId(null), "IDEMPOTENT_WRITE" + on),
        api(new DescribeLogDirsRequestData().setTopics(null), "DESCRIBE" + on),
        api(new AlterPartitionReassignmentsRequestData(), "ALTER" + on),
        api(new ListPartitionReassignmentsRequestData(), "DESCRIBE" + on),
        api(describeAcls, "DESCRIBE" + on),
        api(new CreateAclsRequestData().setCreations(List.of(create)), "ALTER" + on),
        api(new DeleteAclsRequestData().setFilters(List.of(delete)), "ALTER" + on),
        api(
            new DescribeUserScramCredentialsRequestData()
                .setUsers(
                    List.of(
                        new DescribeUserScramCredentialsRequestData.UserName().setName("nobody"))),
            "DESCRIBE" + on),
        api(
            new AlterUserScramCredentialsRequestData().setDeletions(List.of(deletion)),
            "ALTER" + on),
        api(new DescribeClientQuotasRequestData(), "DESCRIBE_CONFIGS" + on),
        api(new AlterClientQuotasRequestData().setEntries(List.of(quota)), "ALTER_CONFIGS" + on));
  }

  private static Declared api(ApiMessage request, String... rules) {
    return new Declared(request, List.of(rules));
  }

  private static Errors denial(String rule) {
    if (rule.contains(" TRANSACTIONAL_ID ")) {
      return ID;
    }
    return rule.contains(" TOPIC ") ? TOPIC : rule.contains(" GROUP ") ? GROUP : WHOLE_CLUSTER;
  }

  private static ApiMessage call(KafkaSocket socket, ApiMessage request) {
    ApiKeys key = ApiKeys.forId(request.apiKey());
    // Later versions of Fetch cannot name a topic that does not exist, and have their own test.
    int version = key == ApiKeys.FETCH ? 12 : Objects.requireNonNull(advertised.get(key));
    return socket.call(request, version, key.messageType.newResponse());
  }

  /** The error codes at every level of a response. */
  private static Set<Errors> errors(ApiMessage response) {
    return Pattern.compile("[eE]rrorCode=(-?[1-9]\\d*)")
        .matcher(response.toString().replaceAll("topicConfigErrorCode=\\d+", ""))
        .results()
        .map(code -> Errors.forCode(Short.parseShort(code.group(1))))
        .collect(Collectors.toSet());
  }
}
