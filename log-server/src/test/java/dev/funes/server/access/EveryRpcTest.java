package dev.funes.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.CommittedOffset;
import dev.funes.client.NewQueue;
import dev.funes.client.TopicPartition;
import dev.funes.proto.v1.ClockServiceGrpc;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.SchemaServiceGrpc;
import dev.funes.server.grpc.RawTransactions;
import dev.funes.server.grpc.transport.RpcAccess;
import dev.funes.server.testing.FunesCluster;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Calls every RPC that a node serves, with and without the permissions that it declares here. */
@Tag("cluster")
final class EveryRpcTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withSecurity();

  private static final String DENIED = "PERMISSION_DENIED";
  private static final String NAME = "name: '$topic'";
  private static final String GROUP = "group: '$group'";
  private static final String QUEUE = "queue: '$group'";
  private static final String PARTITIONS = "partitions {topic: '$topic'}";
  private static final String ID = "transactional_id: '$group'";
  private static final String WRITE_ID = "WRITE transactional_id $group";
  private static final String SUBJECT = "subject: '$topic'";
  private static final String SEE_SUBJECT = "DESCRIBE subject $topic";
  private static final String READ_GROUP = "READ group $group";
  private static final String READ_TOPIC = "READ topic $topic";

  /**
   * These need the gateway, or have a permission for each resource. DefinitionsAccessTest and
   * ForwardingAccessTest cover them.
   */
  private static final Set<String> DEFINITIONS =
      Set.of(
          "ExportDefinitions",
          "ApplyDefinitions",
          "SendBack",
          "CreateExchange",
          "DeleteExchange",
          "CreateBinding",
          "DeleteBinding");

  /** The RPCs that need no permission. They return only what the principal may describe. */
  private static final Set<String> FILTERED =
      Set.of(
          "ListTopics",
          "ListGroups",
          "ListMirrors",
          "ListTransactions",
          "GetActivity",
          "ListQueues",
          "ListSubjects",
          "GetSchema",
          "ListExchanges");

  private static final Map<String, Declared> PERMISSIONS =
      Stream.of(
              rpc("Produce", "topic: '$topic' records {records {}}", "WRITE topic $topic"),
              rpc("Fetch", PARTITIONS, READ_TOPIC),
              rpc(
                  "ListOffsets",
                  "partitions {topic: '$topic' latest: true}",
                  "DESCRIBE topic $topic"),
              rpc("AllocateProducerId", "", "IDEMPOTENT_WRITE cluster *"),
              rpc("CreateTopic", NAME + " dry_run: true", "CREATE topic $topic"),
              rpc("CreateMirror", "topic: '$topic'", "CREATE topic $topic", "ALTER topic $topic"),
              rpc("AccessCopyProgress", "topic: '$topic' copy_id: 'c'", "WRITE topic $topic"),
              rpc("ChangeMirror", "topic: '$topic'", "ALTER topic $topic"),
              rpc("ReportMirrors", "reports {topic: '$topic'}", "ALTER topic $topic"),
              rpc("CopyShareGroup", GROUP + " topic: '$topic'", READ_GROUP, READ_TOPIC),
              rpc("CopyOffsets", GROUP + " offsets {topic: '$topic'}", READ_GROUP, READ_TOPIC),
              rpc("ImportIds", "topic: '$topic'", "ALTER topic $topic", "WRITE topic $topic"),
              rpc("DescribeTopic", NAME, "DESCRIBE topic $topic"),
              rpc("AlterTopic", NAME, "ALTER_CONFIGS topic $topic"),
              rpc("AlterTopicConfigs", NAME, "ALTER_CONFIGS topic $topic"),
              rpc("AddPartitions", NAME + " partition_count: 2", "ALTER topic $topic"),
              rpc("DeleteTopic", NAME, "DELETE topic $topic"),
              rpc("TrimTopic", NAME + " all_before {end: true}", "DELETE topic $topic"),
              rpc("CommitOffsets", GROUP + " offsets {topic: '$topic'}", READ_GROUP, READ_TOPIC),
              rpc(
                  "FetchOffsets",
                  GROUP + " topics: '$topic'",
                  "DESCRIBE group $group",
                  "DESCRIBE topic $topic"),
              rpc("DeleteOffsets", GROUP + " topics: '$topic'", "DELETE group $group", READ_TOPIC),
              rpc(
                  "ResetOffsets",
                  GROUP + " topics {topic: '$topic'} end: true",
                  READ_GROUP,
                  READ_TOPIC),
              rpc("OffsetHistory", GROUP, "DESCRIBE group $group"),
              rpc("PutBookmark", GROUP + " name: 'b'", READ_GROUP),
              rpc("ListBookmarks", GROUP, "DESCRIBE group $group"),
              rpc("DeleteBookmark", GROUP + " name: 'b'", READ_GROUP),
              rpc(
                  "Member",
                  "join {group: '$group' topics: '$topic' session_timeout_millis: 1}",
                  READ_GROUP,
                  READ_TOPIC),
              rpc("DescribeGroup", GROUP, "DESCRIBE group $group"),
              rpc("DeleteGroup", GROUP, "DELETE group $group"),
              rpc("PauseGroup", GROUP + " paused: true", READ_GROUP),
              rpc("KickMember", GROUP + " member_id: 'm'", READ_GROUP),
              rpc("InitTransactions", ID + " timeout_millis: -1", WRITE_ID),
              rpc("EndTransaction", ID + " producer {}", WRITE_ID),
              rpc(
                  "StageOffsets",
                  ID + " " + GROUP + " offsets {topic: '$topic'}",
                  WRITE_ID,
                  READ_GROUP,
                  READ_TOPIC),
              rpc("DescribeTransaction", ID, "DESCRIBE transactional_id $group"),
              rpc("AbortTransaction", ID, WRITE_ID),
              rpc(
                  "CreateQueue",
                  "name: '$group' topic: '$topic.new' partition_count: -1",
                  READ_GROUP,
                  "READ topic $topic.new",
                  "CREATE topic $topic.new"),
              rpc("AlterQueue", "name: '$group'", READ_GROUP),
              rpc("DeleteQueue", "name: '$group'", "DELETE group $group"),
              rpc("DescribeQueue", "name: '$group'", "DESCRIBE group $group"),
              rpc("Consume", "open {" + QUEUE + " holder: 'a'}", READ_GROUP),
              rpc("Receive", QUEUE, READ_GROUP),
              rpc("Settle", QUEUE, READ_GROUP),
              rpc("StageSettlements", ID + " " + QUEUE, WRITE_ID, READ_GROUP),
              rpc("PeekQueue", QUEUE, READ_GROUP),
              rpc("ListPolicies", "", "DESCRIBE_CONFIGS cluster *"),
              rpc(
                  "ChangePolicies",
                  "set {name: 'p' pattern: '^$' definition {key: 'alternate-exchange' value: '$topic'}}",
                  "ALTER_CONFIGS cluster *",
                  "WRITE topic exchange.$topic"),
              rpc("AssessChanges", "changes {delete_topic: '$topic'}", "DESCRIBE topic $topic"),
              rpc("LookUpKey", "topic: '$topic' key: 'k'", READ_TOPIC),
              rpc("TraceMessages", "topic: '$topic' key: 'k'", READ_TOPIC),
              rpc("ListDeadLetters", QUEUE, READ_GROUP),
              rpc("Redrive", QUEUE, READ_GROUP),
              rpc("PurgeQueue", QUEUE, READ_GROUP),
              rpc("RemoveMessages", QUEUE + " key: 'k'", READ_GROUP),
              rpc("RewindQueue", QUEUE, READ_GROUP),
              rpc(
                  "BeginQueueRestore",
                  "queue {name: '$group' topic: '$topic'}",
                  READ_GROUP,
                  READ_TOPIC,
                  "ALTER topic $topic"),
              // SecureTopicRestoreTest covers the permissions that depend on the queue.
              rpc("WriteQueueState", "topic: '$topic'", "ALTER topic $topic"),
              rpc("FinishQueueRestores", "topic: '$topic'", "ALTER topic $topic"),
              rpc("DescribeExchange", NAME, "DESCRIBE topic exchange.$topic"),
              rpc("ListRoutes", "", "DESCRIBE cluster *"),
              rpc("TakeOverRoutes", "dry_run: true", "ALTER cluster *"),
              rpc("DeleteRoutes", "filter {author: 'none'} dry_run: true", "ALTER cluster *"),
              rpc("ListSessions", "", "DESCRIBE cluster *"),
              rpc("DeleteSession", "client_id: '$group'", "ALTER cluster *"),
              rpc(
                  "RegisterSchema",
                  SUBJECT + " schema {references {subject: '$group'}}",
                  "WRITE subject $topic",
                  "DESCRIBE subject $group"),
              rpc("LookUpSchema", SUBJECT, SEE_SUBJECT),
              rpc("CheckSchema", SUBJECT, SEE_SUBJECT),
              rpc("GetSubjectVersion", SUBJECT, SEE_SUBJECT),
              rpc("DescribeSubject", SUBJECT, SEE_SUBJECT),
              rpc("GetCompatibility", SUBJECT, SEE_SUBJECT),
              rpc("GetRegistryMode", SUBJECT, SEE_SUBJECT),
              rpc("SetRegistryMode", SUBJECT, "ALTER_CONFIGS subject $topic"),
              rpc("SetSemantics", SUBJECT, "ALTER_CONFIGS subject $topic"),
              rpc("SkipSchemaIds", "", "ALTER_CONFIGS cluster *"),
              rpc("ImportSchema", SUBJECT, "WRITE subject $topic"),
              rpc("DeleteSchemas", SUBJECT, "DELETE subject $topic"),
              rpc("SetCompatibility", SUBJECT, "ALTER_CONFIGS subject $topic"),
              rpc("DecodeValues", "topic: '$topic'", "DESCRIBE topic $topic"),
              rpc("EncodeValues", "topic: '$topic'", "DESCRIBE topic $topic"),
              rpc("DescribeCluster", "", "DESCRIBE cluster *"),
              rpc("GetActivityHistory", "topic: '$topic'", "DESCRIBE topic $topic"),
              rpc("Explain", GROUP, "DESCRIBE group $group"),
              rpc("CheckNodes", "", "DESCRIBE cluster *"),
              rpc("AddNode", "", "ALTER cluster *"),
              rpc("RemoveNode", "node_id: 9", "ALTER cluster *"),
              rpc("DrainNode", "node_id: 9", "ALTER cluster *"),
              rpc("ReplaceNode", "node_id: 9", "ALTER cluster *"),
              rpc("Balance", "dry_run: true", "ALTER cluster *"),
              rpc("AddRaftGroups", "total: 3 dry_run: true", "ALTER cluster *"),
              rpc("StartPartitionMoves", "", "ALTER cluster *"),
              rpc("ListPartitionMoves", "", "DESCRIBE cluster *"),
              rpc("CancelPartitionMoves", "", "ALTER cluster *"),
              rpc("BalancePartitions", "bytes_per_second: -1", "ALTER cluster *"),
              rpc("TransferLeader", "node_id: 9", "ALTER cluster *"),
              rpc("UpgradeCluster", "dry_run: true", "ALTER cluster *"),
              rpc("StartScrub", "node_id: 9", "ALTER cluster *"),
              rpc("ListConnections", "", "DESCRIBE cluster *"),
              rpc("CloseConnection", "id: '1-0'", "ALTER cluster *"),
              rpc("StartBackup", "", "ALTER cluster *"),
              rpc("DescribeBackup", "", "ALTER cluster *"),
              rpc("AlterUser", "", "ALTER cluster *"),
              rpc("DeleteUser", "name: 'nobody'", "ALTER cluster *"),
              rpc("ListUsers", "", "DESCRIBE cluster *"),
              rpc("AlterAccounts", "", "ALTER cluster *"),
              rpc("CreateAccessKey", "user: 'absent'", "ALTER cluster *"),
              rpc("DeleteAccessKey", "user: 'absent'", "ALTER cluster *"),
              rpc("ListAccessKeys", "", "DESCRIBE cluster *"),
              rpc("AddAcls", "", "ALTER cluster *"),
              rpc("RemoveAcls", "filters {} dry_run: true", "ALTER cluster *"),
              rpc("ListAcls", "", "DESCRIBE cluster *"),
              rpc("AlterRole", "name: 'none' dry_run: true", "ALTER cluster *"),
              rpc("DeleteRole", "name: 'none'", "ALTER cluster *"),
              rpc("ListRoles", "", "DESCRIBE cluster *"),
              rpc("DescribeRole", "name: 'none'", "DESCRIBE cluster *"),
              rpc("TestAccess", "", "DESCRIBE cluster *"),
              rpc("AlterQuota", "principal: 'nobody' dry_run: true", "ALTER_CONFIGS cluster *"),
              rpc("ListQuotas", "", "DESCRIBE_CONFIGS cluster *"))
          .collect(Collectors.toMap(Declared::name, each -> each));

  /** These need a login, but no permission. */
  private static final Set<String> OPEN = Set.of("ReadClock");

  private static SecureClients clients;

  /** An RPC, a request for it, and the rules that the request needs. */
  private record Declared(String name, String request, List<String> rules) {}

  @BeforeAll
  static void createResources() {
    clients = new SecureClients(CLUSTER);
    clients.createTopics("payments");
    clients.admin().mirrors().create("old-payments", "test", "test", List.of(0L));
    clients.grant("reader", "DESCRIBE topic old-payments");
    clients
        .admin()
        .commitOffsets(
            "billing", List.of(CommittedOffset.of(new TopicPartition("payments", 0), 1)));
    clients.admin().queues().create(NewQueue.named("billing").withTopic("payments"));
    clients.grant(
        "elsewhere",
        "ALL topic orders",
        "ALL topic pay",
        "ALL topic payments-*",
        "ALL group bill",
        "ALL group payments");
    clients.grant(
        "banned",
        "ALL topic *",
        "ALL group *",
        "ALL cluster *",
        "DENY ALL topic *",
        "DENY ALL group bil*",
        "ALL transactional_id *",
        "DENY ALL transactional_id bil*",
        "DENY ALL cluster *");
    clients.grant(
        "reader",
        "READ topic payments",
        "READ group billing",
        "DESCRIBE transactional_id billing-1");
    new RawTransactions(clients.channel("admin", 1)).init("billing-1");
  }

  @AfterAll
  static void close() {
    clients.close();
  }

  @Test
  void everyRpcDeclaresWhoMayCallIt() {
    assertThat(served().map(MethodDescriptor::getFullMethodName))
        .isSubsetOf(RpcAccess.DECLARED.keySet());
    assertThat(rpcs(RpcAccess.ANYONE).map(MethodDescriptor::getBareMethodName))
        .containsExactly("DescribeLogin");
    assertThat(rpcs(RpcAccess.CLIENTS).map(MethodDescriptor::getBareMethodName))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(FILTERED, DEFINITIONS, PERMISSIONS.keySet(), OPEN)
                .flatMap(Set::stream)
                .toList());
  }

  @Test
  void everyUserMayReadTheTime() {
    assertThat(call("banned", ClockServiceGrpc.getReadClockMethod(), "")).contains("time_millis");
  }

  @Test
  void noRuleGivesAccessToTheRpcsOfNodes() {
    assertThat(rpcs(RpcAccess.NODES))
        .isNotEmpty()
        .allSatisfy(method -> assertThat(call("admin", method, "")).contains(DENIED));
  }

  @Test
  void listsAreEmptyWithoutARule() {
    assertThat(
            rpcs(RpcAccess.CLIENTS).filter(method -> FILTERED.contains(method.getBareMethodName())))
        .hasSameSizeAs(FILTERED)
        // SchemaRegistryTest covers the calls for schemas.
        .filteredOn(method -> !SchemaServiceGrpc.SERVICE_NAME.equals(method.getServiceName()))
        .allSatisfy(method -> {
          // Only the gateway declares exchanges, and this module runs without it.
          String listed =
              method.getBareMethodName().equals("ListExchanges")
                  ? ""
                  : "(?s).*(payments|billing).*";
          // GetActivity returns the latest sample, and its time to every principal.
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> call("reader", method, "").matches(listed));
          assertThat(call("reader", method, "")).doesNotContain(DENIED);
          assertThat(call("stranger", method, "")).matches("(time_millis: \\d+\\s*)?");
          assertThat(call("banned", method, "")).matches("(time_millis: \\d+\\s*)?");
        });
  }

  @ParameterizedTest
  @MethodSource("guarded")
  void isDeniedWithoutItsPermissions(MethodDescriptor<?, ?> method) {
    Declared rpc = declared(method);
    String request = named(rpc.request(), "payments", "billing");
    String denial = call("stranger", method, request);

    assertThat(denial).contains(DENIED);
    assertThat(call("stranger", method, named(rpc.request(), "no-topic", "no-group")))
        .as("the response for missing resources")
        .isEqualTo(denial.replace("payments", "no-topic").replace("billing", "no-group"));
    assertThat(call("elsewhere", method, request))
        .matches(each -> each.contains(DENIED) || rpc.name().equals("AllocateProducerId"));
    assertThat(call("banned", method, request)).contains(DENIED);
    if (!rpc.rules().stream().allMatch(rule -> rule.matches("(READ|DESCRIBE) (topic|group) .*"))) {
      assertThat(call("reader", method, request)).contains(DENIED);
    }
  }

  /** The resources do not exist, so that the calls change nothing. */
  @ParameterizedTest
  @MethodSource("guarded")
  void needsExactlyItsPermissions(MethodDescriptor<?, ?> method) {
    Declared rpc = declared(method);
    String request = named(rpc.request(), "no-topic", "no-group");
    List<String> rules =
        rpc.rules().stream().map(rule -> named(rule, "no-topic", "no-group")).toList();

    clients.revokeAll("exact");
    clients.grant("exact", rules.toArray(String[]::new));
    assertThat(call("exact", method, request))
        .doesNotContain(DENIED, "UNAUTHENTICATED", "INTERNAL");

    for (String rule : rules) {
      clients.revokeAll("exact");
      clients.grant(
          "exact",
          "ALL cluster *",
          "ALL group no-*",
          "ALL topic no-*",
          "ALL transactional_id no-*",
          "ALL subject no-*",
          "DENY " + rule);
      if (rule.startsWith("CREATE")
          || Set.of("AllocateProducerId", "AbortTransaction").contains(rpc.name())) {
        assertThat(call("exact", method, request))
            .as("the alternative rule")
            .doesNotContain(DENIED);
        clients.grant(
            "exact", "DENY CREATE cluster *", "DENY ALTER cluster *", "DENY WRITE topic *");
      }
      assertThat(call("exact", method, request)).as("without " + rule).contains(DENIED);
    }
  }

  @Test
  void anyoneLearnsTheAddressesOfTheNodesAndNothingElse() {
    String response =
        call("stranger", ClusterServiceGrpc.getDescribeClusterMethod(), "addresses_only: true");

    assertThat(response)
        .contains("port")
        .doesNotContain("raft_groups", "heap", "version", "members");
  }

  static Stream<Named<MethodDescriptor<?, ?>>> guarded() {
    return rpcs(RpcAccess.CLIENTS)
        .filter(method -> !FILTERED.contains(method.getBareMethodName()))
        .filter(method -> !DEFINITIONS.contains(method.getBareMethodName()))
        .filter(method -> !OPEN.contains(method.getBareMethodName()))
        .map(method -> Named.of(method.getFullMethodName(), method));
  }

  private static Declared declared(MethodDescriptor<?, ?> method) {
    return Objects.requireNonNull(
        PERMISSIONS.get(method.getBareMethodName()), "the RPC declares no permission");
  }

  private static Stream<MethodDescriptor<?, ?>> rpcs(RpcAccess access) {
    return served().filter(method -> RpcAccess.DECLARED.get(method.getFullMethodName()) == access);
  }

  /** The methods of the Funes services that the node lists through server reflection. */
  private static Stream<MethodDescriptor<?, ?>> served() {
    String services =
        call("admin", ServerReflectionGrpc.getServerReflectionInfoMethod(), "list_services: ''");
    return Pattern.compile("funes\\.v1\\.(\\w+)")
        .matcher(services)
        .results()
        .flatMap(found -> descriptor(found.group(1)).getMethods().stream());
  }

  private static ServiceDescriptor descriptor(String service) {
    try {
      Class<?> stubs = Class.forName("dev.funes.proto.v1." + service + "Grpc");
      return (ServiceDescriptor) stubs.getMethod("getServiceDescriptor").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(service, e);
    }
  }

  private static String call(String user, MethodDescriptor<?, ?> method, String request) {
    RawStream stream = new RawStream(clients.channel(user, 1), method, request);
    try {
      return stream.next();
    } finally {
      stream.cancel();
    }
  }

  private static String named(String text, String topic, String group) {
    return text.replace("$topic", topic).replace("$group", group);
  }

  private static Declared rpc(String name, String request, String... rules) {
    return new Declared(name, request, List.of(rules));
  }
}
