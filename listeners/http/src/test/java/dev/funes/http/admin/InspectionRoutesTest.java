package dev.funes.http.admin;

import static dev.funes.http.admin.Api.eventually;
import static dev.funes.http.admin.Api.row;
import static dev.funes.http.admin.Api.rows;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.http.TestHttp;
import dev.funes.http.TestHttp.Reply;
import dev.funes.server.testing.FunesCluster;
import java.net.URLEncoder;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Encoding, decoding, text search and the activity of queues. Alice may describe no subject. */
@Tag("cluster")
class InspectionRoutesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http").withSecurity();

  private static final String LINES = "application/x-ndjson";
  private static final String BATCH = "application/vnd.funes.records+json";
  private static final String ORDER =
      """
      {'type':'record','name':'Order','fields':[{'name':'id','type':'long'},
       {'name':'state','type':{'type':'enum','name':'State','symbols':['NEW','PAID']},'default':'NEW'}]}
      """;

  private static Api api;
  private static Api alice;

  @BeforeAll
  static void createRules() {
    api = new Api(TestHttp.as(CLUSTER, 1, "admin"));
    alice = new Api(TestHttp.as(CLUSTER, 1, "alice"));
    try (Admin client = TestHttp.admin(CLUSTER)) {
      client
          .security()
          .addRules(
              List.of(
                  AccessRule.allow("alice", Operation.ALL, ResourceType.TOPIC, "framed"),
                  AccessRule.allow("alice", Operation.ALL, ResourceType.TOPIC, "plain"),
                  AccessRule.allow("alice", Operation.DESCRIBE, ResourceType.TOPIC, "jobs"),
                  AccessRule.allow(
                      "alice", Operation.DESCRIBE, ResourceType.TOPIC, "exchange.amq.topic"),
                  AccessRule.allow("alice", Operation.DESCRIBE, ResourceType.GROUP, "*")));
    }
  }

  @Test
  void jsonIsEncodedAndFoundByItsDecodedFields() {
    topic("orders", "AVRO", ORDER);
    encode("orders", LINES, "{'id':1}\r\n".repeat(1_500) + "{'id':2992,'state':'PAID'}").ok();
    encode(
            "orders",
            BATCH,
            "{'records':[{'key':'KÖLN'},{'value':'{\\'id\\':61}','headers':[{'name':'h','value':'v'}]}]}")
        .ok();

    JsonNode last = api.get("/topics/orders/records?from=-3&decode=auto").get("records");
    assertThat(row(last.get(0), "decoded", "headers"))
        .isEqualTo("{\"id\":2992,\"state\":\"PAID\"} []");
    assertThat(row(last.get(1), "value")).isEqualTo("null");
    assertThat(row(last.get(2), "headers")).isEqualTo("[{name:h,value:v}]");
    assertThat(search("orders", "\"id\":2992")).containsExactly("1500");
    assertThat(search("orders", "paid")).containsExactly("1500");
    assertThat(search("orders", "köln")).containsExactly("1501");
    assertThat(search("orders", "z")).as("Avro stores 61 as the byte of z").isEmpty();
  }

  @Test
  void waitingRecordsAndDeadLettersAreDecoded() {
    topic("tasks", "AVRO", ORDER);
    api.post("/queues", "{'name':'tasks'}");
    encode("tasks", LINES, "{'id':1}\n{'id':2}").ok();
    String receipt =
        api.post("/queues/tasks/receive?limit=1&waitMillis=20000", "")
            .at("/records/0/queue/receipt")
            .asText();
    api.post(
        "/queues/tasks/settle",
        "{'settlements':[{'receipt':'%s','action':'reject'}]}".formatted(receipt));
    assertThat(api.get("/queues/tasks/dead-letters?decode=auto").at("/records/0/decoded").asText())
        .contains("\"id\":1");
    assertThat(api.get("/queues/tasks/peek?decode=auto").at("/records/0/decoded").asText())
        .contains("\"id\":2");
  }

  @Test
  void aProtobufMessageCanBeChosen() {
    topic(
        "events",
        "PROTOBUF",
        "syntax='proto3'; message A { int32 a = 1; } message B { double b = 1; }");
    api.post("/topics/events/records?encode&message=B", "{'b':12.5}");
    assertThat(search("events", "{\"b\":12.5}")).containsExactly("0");
    assertThat(api.problem("POST", "/topics/events/records?encode&message=C", "{}"))
        .isEqualTo("400 INVALID_ARGUMENT message");
  }

  @Test
  void invalidInputIsNamedAndNothingIsWritten() {
    topic("strict", "AVRO", ORDER);
    api.topic("free", 0);
    assertThat(row(encode("strict", LINES, "{'id':1}\n\n{'id':'x'}").json(), "code", "detail"))
        .startsWith("INVALID_RECORD line 3 does not match subject strict: ")
        .contains("id");
    api.assertProblems(
        """
        POST /topics/free/records?encode {} | 400 INVALID_ARGUMENT topic
        POST /topics/strict/records?message=A {} | 400 INVALID_ARGUMENT message
        GET /topics/strict/records?decode=yes | 400 INVALID_ARGUMENT decode
        GET /activity?queue=absent | 404 UNKNOWN_QUEUE queue
        GET /queues/absent/bindings | 404 UNKNOWN_QUEUE queue
        """);
    assertThat(api.problem("POST", "/queues", "{'name':'q','filter':'size(search_text) > 1'}"))
        .isEqualTo("400 INVALID_ARGUMENT filter");
    assertThat(row(api.get("/topics/strict"), "recordCount", "remoteBytes")).isEqualTo("0 0");
  }

  @Test
  void defaultsCannotEnlargeARequestBeyondItsLimit() {
    topic(
        "padded",
        "AVRO",
        "{'type':'record','name':'P','fields':[{'name':'p','type':'string','default':'%s'}]}"
            .formatted("x".repeat(10_000)));
    assertThat(row(encode("padded", LINES, "{}\n".repeat(1_000)).json(), "detail"))
        .isEqualTo("the encoded values exceed 8388608 bytes");
  }

  @Test
  void automaticDecodingSkipsValuesWithoutASchema() {
    topic("mixed", "AVRO", ORDER);
    api.post("/topics/mixed/records?encode", "{'id':1}");
    api.send("PATCH", "/topics/mixed", "{'configs':{'schema.subject':null,'schema.mode':null}}")
        .ok();
    api.post("/topics/mixed/records", "{}");
    api.http()
        .send("POST", "/api/v1/topics/mixed/records", "a/b", new byte[] {0, 9, 9, 9, 9, 9})
        .ok();
    JsonNode page = api.get("/topics/mixed/records?decode=auto");
    assertThat(page.get("records"))
        .extracting(each -> each.has("decoded"))
        .containsExactly(true, false, false);
    assertThat(page.toString()).doesNotContain("decodeProblem");
  }

  @Test
  void withoutAccessToTheSubjectValuesAreNotConverted() {
    topic("framed", "AVRO", ORDER);
    topic("plain", "JSON", "{'type':'object'}");
    api.post("/topics/framed/records?encode", "{'id':1}");
    assertThat(alice.get("/topics/framed/records?decode=auto").get("records"))
        .extracting(each -> each.has("decoded"))
        .containsExactly(false);
    assertThat(alice.problem("POST", "/topics/framed/records?encode", "{'id':1}"))
        .startsWith("403");
    alice.post("/topics/plain/records?encode", "{}");
    assertThat(alice.problem("POST", "/topics/plain/records?encode", "[]"))
        .startsWith("400 INVALID_RECORD");
  }

  @Test
  void aQueueShowsItsRatesAndBindingsToThoseWhoMayDescribeThem() {
    api.post("/queues", "{'name':'jobs'}");
    api.post("/queues", "{'name':'hidden'}");
    for (String binding : List.of("amq.topic/q/jobs", "amq.direct/q/jobs", "amq.topic/q/hidden")) {
      Reply reply =
          api.http().send("POST", "/api/bindings/%2F/e/" + binding, "{\"routing_key\":\"a\"}");
      assertThat(reply.status()).as(reply.text()).isEqualTo(201);
    }
    assertThat(rows(api.get("/queues/jobs/bindings").get("bindings"), "exchange", "routingKey"))
        .containsExactly("amq.direct a", "amq.topic a");
    assertThat(rows(alice.get("/queues/jobs/bindings").get("bindings"), "exchange"))
        .containsExactly("amq.topic");
    eventually()
        .untilAsserted(() -> {
          api.post("/topics/jobs/records", "{}");
          assertThat(alice.get("/queues").at("/queues/0/rates/incomingRecords").asDouble())
              .isPositive();
        });
    assertThat(alice.get("/activity?queue=jobs").at("/series/readyRecords"))
        .anyMatch(value -> value.asDouble() > 0);
    assertThat(alice.problem("GET", "/activity?queue=hidden", "")).startsWith("403");
    assertThat(alice.problem("GET", "/queues/hidden/bindings", "")).startsWith("403");
  }

  /** Creates a topic and a subject of the same name. */
  private static void topic(String name, String type, String schema) {
    JsonNode body =
        JsonNodeFactory.instance
            .objectNode()
            .put("schemaType", type)
            .put("schema", schema.replace('\'', '"'));
    api.http().send("POST", "/subjects/" + name + "/versions", body.toString()).ok();
    api.post("/topics", "{'name':'%s','configs':{'schema.subject':'%<s'}}".formatted(name));
  }

  private static Reply encode(String topic, String type, String body) {
    return api.http()
        .send(
            "POST",
            "/api/v1/topics/" + topic + "/records?encode",
            type,
            body.replace('\'', '"').getBytes(UTF_8));
  }

  private static List<String> search(String topic, String text) {
    String filter = URLEncoder.encode("search_text.contains('" + text + "')", UTF_8);
    String path = "/topics/" + topic + "/records?filter=" + filter;
    // A page ends early on a busy machine.
    JsonNode page = eventually().until(() -> api.get(path), got -> !got.get("more").asBoolean());
    return rows(page.get("records"), "offset");
  }
}
