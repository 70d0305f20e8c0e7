package dev.funes.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Consumer;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.SchemaServiceGrpc;
import dev.funes.proto.v1.TopicServiceGrpc;
import dev.funes.server.testing.FunesCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The registry through gRPC, with requests and responses in Protobuf's text format. */
@Tag("cluster")
final class SchemaRegistryTest {

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withSecurity();

  private static final String ID = "{`name`:`id`,`type`:`int`}";
  private static final String NOTE = "{`name`:`note`,`type`:`string`,`default`:``}";
  private static final String PRICE = "{`name`:`price`,`type`:`long`}";

  private static SecureClients clients;

  @BeforeAll
  static void connect() {
    clients = new SecureClients(CLUSTER);
  }

  @AfterAll
  static void close() {
    clients.close();
  }

  @Test
  void aSchemaHasOneIdHoweverItIsSpelled() {
    String first = register("same", avro("Same", ID));
    String asSaved =
        avro("Same", ID).replace("text: '", "file: '\\357\\273\\277").replace(",", ",\\r\\n ");

    assertThat(first).contains("version: 1", "created: true");
    assertThat(register("same", asSaved)).contains("version: 1").doesNotContain("created");
    assertThat(id(register("same-too", asSaved))).isEqualTo(id(first));
    assertThat(call("GetSchema", "id: " + id(first))).contains("\"same\"", "\"same-too\"");
    assertThat(call("LookUpSchema", "subject: 'same' " + asSaved)).contains("version: 1");
    assertThat(call("LookUpSchema", "subject: 'same' " + avro("Other", ID)))
        .contains("UNKNOWN_SCHEMA");
  }

  @Test
  void anIncompatibleSchemaIsRejectedWithTheChangeThatBreaksIt() {
    register("evolving", avro("E", ID));
    String breaking = "subject: 'evolving' " + avro("E", ID, PRICE);

    assertThat(call("RegisterSchema", breaking))
        .contains("INCOMPATIBLE_SCHEMA", "BACKWARD", "price");
    assertThat(call("CheckSchema", breaking)).contains("problems", "version 1", "price");
    call("SetCompatibility", "subject: 'evolving' compatibility: COMPATIBILITY_FORWARD");
    assertThat(call("RegisterSchema", breaking)).contains("version: 2");

    String next = "subject: 'evolving' " + avro("E", ID, PRICE, NOTE);
    call("SetCompatibility", "subject: 'evolving' compatibility: COMPATIBILITY_FULL_TRANSITIVE");
    assertThat(call("CheckSchema", next + " version: 0")).doesNotContain("problems");
    assertThat(call("RegisterSchema", next)).contains("INCOMPATIBLE_SCHEMA", "version 1");
    assertThat(call("SetCompatibility", "subject: 'evolving'"))
        .contains("FULL_TRANSITIVE", "BACKWARD");
    assertThat(call("RegisterSchema", next)).contains("version: 3");
  }

  @Test
  void badInputNamesItsCauseAndRegistersNothing() {
    assertThat(register("bad", avro("B", "{"))).contains("INVALID_SCHEMA");
    assertThat(register("bad", "schema {text: '{}'}")).contains("INVALID_SCHEMA", "type");
    assertThat(register("bad", referring("B", "Part", "absent")))
        .contains("INVALID_SCHEMA", "absent does not exist");
    assertThat(register("a\\nb", avro("B", ID))).contains("INVALID_ARGUMENT", "control");
    assertThat(register(":.ctx:b", avro("B", ID))).contains("INVALID_ARGUMENT", "contexts");
    assertThat(register("b".repeat(256), avro("B", ID))).contains("INVALID_ARGUMENT", "255");
    assertThat(call("DescribeSubject", "subject: 'bad'")).contains("UNKNOWN_SUBJECT");
    assertThat(call("CreateTopic", "name: 'bad' schema {subject: 'bad'}"))
        .contains("UNKNOWN_SUBJECT");
    assertThat(call("CreateTopic", "name: 'bad' schema {mode: SCHEMA_MODE_PLAIN}"))
        .contains("requires schema.subject");
  }

  @Test
  void referencesResolveRecursivelyAndProtectTheirVersions() {
    register("leaf", avro("Leaf", ID));
    int branch = id(register("branch", referring("Branch", "Leaf", "leaf")));

    assertThat(register("tree", referring("Tree", "Branch", "branch"))).contains("created");
    assertThat(call("GetSubjectVersion", "subject: 'leaf'")).contains("referenced_by: " + branch);
    assertThat(call("DeleteSchemas", "subject: 'leaf'"))
        .contains("SCHEMA_IN_USE", "subject branch");
    for (String subject : List.of("tree", "branch", "leaf")) {
      assertThat(call("DeleteSchemas", "subject: '" + subject + "'")).contains("versions: 1");
    }
    assertThat(call("DeleteSchemas", "subject: 'leaf' permanent: true")).contains("SCHEMA_IN_USE");
  }

  @Test
  void aVersionIsSoftDeletedBeforeItIsRemovedAndItsIdIsNotReused() {
    register("gone", avro("Gone", ID));
    int id = id(register("gone", avro("Gone", ID, NOTE)));
    String second = "subject: 'gone' version: 2";

    assertThat(call("DeleteSchemas", second + " permanent: true"))
        .contains("SCHEMA_NOT_SOFT_DELETED");
    assertThat(call("DeleteSchemas", second)).contains("versions: 2");
    assertThat(call("DeleteSchemas", second)).contains("SCHEMA_SOFT_DELETED");
    assertThat(call("GetSubjectVersion", second)).contains("UNKNOWN_SCHEMA_VERSION");
    assertThat(call("GetSubjectVersion", "subject: 'gone'")).contains("version: 1");
    assertThat(call("GetSchema", "id: " + id)).contains("deleted: true");
    assertThat(call("DeleteSchemas", second + " permanent: true")).contains("versions: 2");
    assertThat(call("GetSchema", "id: " + id)).contains("UNKNOWN_SCHEMA");
    assertThat(id(register("gone", avro("Gone", ID, NOTE)))).isGreaterThan(id);
  }

  @Test
  void aTopicKeepsItsSubjectAndConvertsValues() {
    register("kept", avro("Kept", ID));

    assertThat(call("CreateTopic", "name: 'keeper' schema {subject: 'kept'}"))
        .contains("SCHEMA_MODE_FRAMED");
    assertThat(call("DeleteSchemas", "subject: 'kept'")).contains("SCHEMA_IN_USE", "topic keeper");
    assertThat(call("ListSubjects", "prefix: 'kep'")).contains("topics: \"keeper\"");
    call("AlterTopic", "name: 'keeper' schema {mode: SCHEMA_MODE_PLAIN}");
    assertThat(call("EncodeValues", "topic: 'keeper' values: '{\"id\":33}' values: '{}'"))
        .contains("value: \"B\"", "problem: \"field id");
    assertThat(call("DecodeValues", "topic: 'keeper' values: 'B' values: ''"))
        .contains(":33}", "problem");
    assertThat(call("AlterTopic", "name: 'keeper' schema {subject: ''}")).doesNotContain("schema");
    assertThat(call("DeleteSchemas", "subject: 'kept'")).contains("versions: 1");
  }

  @Test
  void semanticsFollowThePermissionsOnTheirObjects() {
    register("shown-key", avro("Shop", ID));
    clients.grant("sam", "ALL subject shown-key");

    assertThat(call("sam", "SetSemantics", "schema_id: 1 semantics: SEMANTICS_LEGACY"))
        .contains("PERMISSION_DENIED");
    assertThat(call("sam", "SetSemantics", "subject: 'shown-key'"))
        .contains("must be LEGACY or CURRENT");
  }

  @Test
  void aPrincipalLearnsNothingOfSubjectsAndTopicsThatItMayNotDescribe() {
    int shared = id(register("team-a", avro("Team", ID)));
    register("secret-copy", avro("Team", ID));
    int secret = id(register("secret", referring("Secret", "Team", "team-a")));
    register("team-b", avro("Team", ID));
    call("CreateTopic", "name: 'secret-topic' schema {subject: 'team-b'}");
    clients.grant("ann", "ALL subject team-*", "ALL topic ann");

    assertThat(call("ann", "ListSubjects", "")).contains("team-a").doesNotContain("secret");
    assertThat(call("ann", "GetSchema", "id: " + shared)).contains("Team").doesNotContain("secret");
    assertThat(call("ann", "GetSchema", "id: " + secret)).contains("UNKNOWN_SCHEMA");
    assertThat(call("ann", "GetSubjectVersion", "subject: 'team-a'"))
        .doesNotContain("referenced_by");
    for (String subject : List.of("team-a", "team-b")) {
      assertThat(call("ann", "DeleteSchemas", "subject: '" + subject + "'"))
          .contains("SCHEMA_IN_USE")
          .doesNotContain("secret");
    }
    assertThat(
            call(
                "ann",
                "CreateTopic",
                "name: 'ann' configs {key: 'schema.subject' value: ' secret'}"))
        .contains("PERMISSION_DENIED");
    assertThat(call("ann", "CreateTopic", "name: 'ann'")).contains("topic_id");
    assertThat(
            List.of(
                call("ann", "AlterTopic", "name: 'ann' schema {subject: 'secret'}"),
                call(
                    "ann",
                    "AlterTopicConfigs",
                    "name: 'ann' changes {name: 'schema.subject' set: 'secret'}"),
                call("ann", "SetCompatibility", "compatibility: COMPATIBILITY_NONE")))
        .allMatch(response -> response.contains("PERMISSION_DENIED"));
    String value = "topic: 'ann' values: '\\0\\0\\0\\0\\%03oB'".formatted(secret);
    assertThat(call("DecodeValues", value)).contains(":33}");
    assertThat(call("ann", "DecodeValues", value)).contains("does not exist");
    call("AlterTopic", "name: 'ann' schema {subject: 'secret'}");
    assertThat(call("ann", "DecodeValues", value)).contains("PERMISSION_DENIED");
  }

  @Test
  void aFilterDecodesWithTheSubjectsOfItsTopicAndThoseThatItsReaderMayDescribe() {
    call("CreateTopic", "name: 'mixed'");
    try (Producer producer = Producer.open(clients.config("admin"))) {
      for (String subject : List.of("mixed-value", "granted", "withheld")) {
        byte[] framed = {
          0, 0, 0, 0, (byte) id(register(subject, avro(subject.replace('-', '_'), ID))), 2
        };
        producer.send(ProducerRecord.of("mixed", framed, framed)).join();
      }
    }
    register("mixed-key", avro("mixed_value", ID));
    clients.grant("bea", "READ topic mixed", "DESCRIBE subject granted");

    for (String filter :
        List.of(
            "json.id == 1",
            "key_json.id == 1",
            "key.contains('id')",
            "search_text.contains('id')")) {
      assertThat(matches("admin", filter)).as(filter).containsExactly(0L, 1L, 2L);
      assertThat(matches("bea", filter)).as(filter).containsExactly(0L, 1L);
    }
    int own = id(call("GetSubjectVersion", "subject: 'mixed-key'"));
    for (String part : List.of("topic: 'mixed' keys: true", "topic: 'mixed'")) {
      String framed = part + " values: '\\0\\0\\0\\0\\%03oB'".formatted(own);
      assertThat(call("DecodeValues", framed)).contains(":33}");
      assertThat(call("bea", "DecodeValues", framed)).contains("does not exist");
      assertThat(call("bea", "EncodeValues", part + " values: '{}'")).contains("PERMISSION_DENIED");
    }
  }

  private static List<Long> matches(String user, String filter) {
    List<Long> offsets = new ArrayList<>();
    try (Consumer consumer = Consumer.open(clients.config(user), null)) {
      consumer.filter(filter);
      consumer.assign(consumer.partitions("mixed"));
      consumer.seekToBeginning(consumer.assignment());
      consumer.stopAtEnd();
      while (!consumer.atEnd()) {
        consumer.poll(SecureClients.WAIT_MAX).forEach(each -> offsets.add(each.offset()));
      }
    }
    return offsets;
  }

  @Test
  void aRegistrationIsAuditedWithoutItsText() {
    register("audited", avro("Unquoted", ID));

    Path log = CLUSTER.node(1).config().security().auditLog();
    await()
        .atMost(SecureClients.WAIT_MAX)
        .untilAsserted(() ->
            assertThat(log)
                .content()
                .containsPattern("RegisterSchema.*subject:audited.*ok")
                .doesNotContain("Unquoted"));
  }

  private static String avro(String name, String... fields) {
    String text =
        "{`type`:`record`,`name`:`%s`,`fields`:[%s]}".formatted(name, String.join(",", fields));
    return "schema {type: SCHEMA_TYPE_AVRO text: '" + text.replace('`', '"') + "'}";
  }

  private static String referring(String name, String type, String subject) {
    return avro(name, "{`name`:`part`,`type`:`" + type + "`}")
        .replace("text:", "references {name: '%s' subject: '%s'} text:".formatted(type, subject));
  }

  private static String register(String subject, String schema) {
    return call("RegisterSchema", "subject: '" + subject + "' " + schema);
  }

  private static int id(String response) {
    assertThat(response).contains("id: ");
    return Integer.parseInt(response.replaceFirst("(?s).*?id: (\\d+).*", "$1"));
  }

  private static String call(String name, String request) {
    return call("admin", name, request);
  }

  private static String call(String user, String name, String request) {
    var method =
        Stream.of(
                SchemaServiceGrpc.getServiceDescriptor(),
                TopicServiceGrpc.getServiceDescriptor(),
                QueueServiceGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .filter(each -> name.equals(each.getBareMethodName()))
            .findFirst()
            .orElseThrow();
    RawStream stream = new RawStream(clients.channel(user, 1), method, request);
    try {
      return stream.next() + stream.errorCode();
    } finally {
      stream.cancel();
    }
  }
}
