package dev.funes.http.admin;

import static dev.funes.http.admin.Api.eventually;
import static dev.funes.http.admin.Api.row;
import static dev.funes.http.admin.Api.rows;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.http.TestHttp;
import dev.funes.proto.v1.Queue;
import dev.funes.server.testing.FunesCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Alice may consume the queue mine, and describe the queue watched. */
@Tag("cluster")
class QueueRoutesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http").withSecurity();

  private static Api api;
  private static Api alice;

  @BeforeAll
  static void createQueuesAndRules() {
    api = new Api(TestHttp.as(CLUSTER, 1, "admin"));
    alice = new Api(TestHttp.as(CLUSTER, 1, "alice"));
    queue("mine", "a");
    queue("watched");
    queue("secret", "a", "b");
    try (Admin client = TestHttp.admin(CLUSTER)) {
      client
          .security()
          .addRules(
              List.of(
                  AccessRule.allow("alice", Operation.READ, ResourceType.TOPIC, "mine"),
                  AccessRule.allow("alice", Operation.READ, ResourceType.GROUP, "mine"),
                  AccessRule.allow("alice", Operation.DESCRIBE, ResourceType.TOPIC, "watched"),
                  AccessRule.allow("alice", Operation.DESCRIBE, ResourceType.GROUP, "watched")));
    }
  }

  @Test
  void aQueueHasPrioritiesAndAnOverflowPolicy() throws Exception {
    api.post("/queues", "{'name':'ranked','priorityMax':5,'lengthBytesMax':100}");
    api.send("PATCH", "/queues/ranked", "{'overflow':'reject'}").ok();
    api.post("/topics/ranked/records", "{}");

    expect(
        "ranked",
        "5 false 100 reject 2",
        "priorityMax",
        "fairPriorities",
        "lengthBytesMax",
        "overflow",
        "readyBytes");
    assertThat(api.problem("PATCH", "/queues/ranked", "{'priorityMax':6}"))
        .startsWith("400 INVALID_ARGUMENT priorityMax");
  }

  @Test
  void aTopicWhoseQueueHasMessagesIsDeletedOnlyByForce() {
    api.post("/queues", "{'name':'unseen','topic':'shared'}");
    api.post("/topics/shared/records", "{}");
    try (Admin client = TestHttp.admin(CLUSTER)) {
      client
          .security()
          .addRules(
              List.of(AccessRule.allow("alice", Operation.DELETE, ResourceType.TOPIC, "shared")));
    }

    assertThat(api.problem("DELETE", "/topics/shared", "")).isEqualTo("400 INVALID_ARGUMENT force");
    assertThat(api.send("DELETE", "/topics/shared", "").json().toString()).contains("queue unseen");
    assertThat(alice.send("DELETE", "/topics/shared", "").json().toString())
        .contains("a queue has messages")
        .doesNotContain("unseen");
    alice.delete("/topics/shared?force=true");
  }

  @Test
  void aQueueIsCreatedAlteredListedAndDeleted() {
    JsonNode created =
        api.post(
            "/queues",
            "{'name':'life','topic':'lives','partitionCount':2,'orderedByKey':true,'ttlMillis':3600000,'delayMillis':5000,'deadLetters':'exchange:a:b','deadLetterRoutingKey':'k'}");
    assertThat(
            row(
                created,
                "topic",
                "ownsTopic",
                "orderedByKey",
                "ttlMillis",
                "delayMillis",
                "deadLetters",
                "deadLetterRoutingKey",
                "amqpName"))
        .isEqualTo("lives true true 3600000 5000 exchange:a:b k null");

    api.send(
            "PATCH",
            "/queues/life",
            "{'ttlMillis':-1,'delayMillis':0,'deadLetters':'keep','filter':'offset >= 0','lengthMax':9}")
        .ok();
    api.post("/topics/lives/records?partition=1", "{}");
    api.post("/queues", "{'name':'late-life','topic':'lives','startAtEnd':true}");

    expect(
        "life",
        "-1 keep null offset >= 0 9 30000 1",
        "ttlMillis",
        "deadLetters",
        "deadLetterRoutingKey",
        "filter",
        "lengthMax",
        "leaseMillis",
        "ready");
    assertThat(rows(api.get("/queues/life").get("partitionList"), "partition", "leader", "ready"))
        .containsExactly("0 1 0", "1 1 1");
    assertThat(
            rows(
                api.get("/queues?topic=lives&sort=ready&order=desc").get("queues"),
                "name",
                "ready"))
        .containsExactly("life 1", "late-life 0");
    assertThat(row(api.get("/queues?search=LIFE&limit=1"), "total")).isEqualTo("2");
    assertThat(api.get("/queues/life/explanation").get("summary").asText()).isNotEmpty();

    assertThat(api.problem("DELETE", "/queues/life?id=999999", "")).startsWith("404 UNKNOWN_QUEUE");
    assertThat(row(api.send("DELETE", "/queues/late-life", "").ok(), "topicDeleted"))
        .isEqualTo("false");
    assertThat(
            row(
                api.send("DELETE", "/queues/life?id=" + created.get("id"), "").ok(),
                "topicDeleted"))
        .isEqualTo("true");
  }

  @Test
  void everyActionSettlesAReceivedRecord() {
    queue("work", "ack", "nack", "reject", "release", "extend");
    JsonNode records = receive("work", "limit=5&leaseMillis=600000");
    assertThat(rows(records, "offset", "key"))
        .containsExactly("0 ack", "1 nack", "2 reject", "3 release", "4 extend");

    assertThat(
            settle(
                "work",
                records,
                "'ack'",
                "'nack','millis':600000",
                "'reject','reason':'<bad>'",
                "'release'",
                "'extend','millis':900000"))
        .isEqualTo("[confirmed,confirmed,confirmed,confirmed,confirmed]");

    expect("work", "1 1 1 1 1", "ackedTotal", "delayed", "dead", "ready", "leased");
    JsonNode again = receive("work", "limit=5").get(0);
    assertThat(row(again, "key") + " " + row(again.get("queue"), "deliveryCount"))
        .isEqualTo("release 1");
    assertThat(settle("work", records, "'ack'", "'extend'")).isEqualTo("[confirmed,lease-lost]");
  }

  @Test
  void aWaitingReceiveReturnsADelayedRecordWhenItIsDue() {
    queue("idle");
    assertThat(api.post("/queues/idle/receive?waitMillis=50", "").get("records")).isEmpty();
    api.post(
        "/topics/idle/records?header=funes-deliver-at="
            + (System.currentTimeMillis() + 300)
            + "&key=%C3%A4",
        "{}");

    assertThat(rows(receive("idle", "limit=1"), "topic", "key", "value"))
        .containsExactly("idle ä {}");
  }

  @Test
  void deadLettersArePagedRedrivenAndDiscarded() {
    queue("failing", "first", "second", "third");
    settle(
        "failing",
        receive("failing", "limit=3"),
        "'reject','reason':'why'",
        "'reject'",
        "'reject'");

    JsonNode page = api.get("/queues/failing/dead-letters?limit=2&truncate=3");
    assertThat(rows(page.get("records"), "key", "truncated"))
        .containsExactly("fir true", "sec true");
    assertThat(row(page.at("/records/0/queue"), "reason", "detail", "deliveryCount", "removed"))
        .isEqualTo("rejected why 1 false");
    JsonNode last = api.get("/queues/failing/dead-letters?from=" + page.get("next").asText());
    assertThat(rows(last.get("records"), "key")).containsExactly("third");
    assertThat(last.get("next").isNull()).isTrue();

    assertThat(
            row(api.post("/queues/failing/redrive", "{'positions':['0:1']}"), "redriven", "more"))
        .isEqualTo("1 false");
    assertThat(row(api.post("/queues/failing/redrive", "{'discard':true}"), "discarded"))
        .isEqualTo("2");
    assertThat(rows(receive("failing", "limit=3"), "key")).containsExactly("second");
    assertThat(row(api.post("/queues/failing/send-back", "{}"), "redriven", "problem"))
        .isEqualTo("0 a consumer or another redrive holds some messages");
  }

  @Test
  void purgedRecordsReturnAfterARewind() {
    queue("replay", "a", "b", "c");
    for (String body : List.of("{'to':'start'}", "{'to':'@-1h'}", "{'to':'0','partition':0}")) {
      assertThat(row(api.post("/queues/replay/purge", ""), "purged")).isEqualTo("3");
      assertThat(
              rows(
                  api.post("/queues/replay/rewind", body).get("partitionList"),
                  "partition",
                  "nextOffset"))
          .containsExactly("0 0");
    }
    expect("replay", "3", "ready");
    assertThat(row(api.get("/queues/replay").get("droppedTotal"), "purged")).isEqualTo("9");
  }

  @Test
  void badInputNamesItsFieldAndChangesNothing() {
    queue("strict", "a");
    String receipt = receive("strict", "leaseMillis=600000").at("/0/queue/receipt").asText();
    api.assertProblems(
        """
        POST /queues {} | 400 INVALID_ARGUMENT name
        POST /queues {'name':'a b'} | 400 INVALID_ARGUMENT name
        POST /queues {'name':'strict'} | 409 QUEUE_EXISTS name
        POST /queues {'name':'q','internal':true} | 400 INVALID_ARGUMENT internal
        POST /queues {'name':'q','partitionCount':0} | 400 INVALID_ARGUMENT partitionCount
        POST /queues {'name':'q','leaseMillis':1} | 400 INVALID_ARGUMENT leaseMillis
        POST /queues {'name':'q','deliveriesMax':0} | 400 INVALID_ARGUMENT deliveriesMax
        POST /queues {'name':'q','ttlMillis':-2} | 400 INVALID_ARGUMENT ttlMillis
        POST /queues {'name':'q','delayMillis':-1} | 400 INVALID_ARGUMENT delayMillis
        POST /queues {'name':'q','lengthMax':-2} | 400 INVALID_ARGUMENT lengthMax
        POST /queues {'name':'q','lengthBytesMax':-2} | 400 INVALID_ARGUMENT lengthBytesMax
        POST /queues {'name':'q','priorityMax':256} | 400 INVALID_ARGUMENT priorityMax
        POST /queues {'name':'q','overflow':'unknown'} | 400 INVALID_ARGUMENT overflow
        POST /queues {'name':'q','filter':'('} | 400 INVALID_ARGUMENT filter
        POST /queues {'name':'q','deadLetters':'drop'} | 400 INVALID_ARGUMENT deadLetters
        POST /queues {'name':'q','deadLetters':'queue:'} | 400 INVALID_ARGUMENT deadLetters
        POST /queues {'name':'q','deadLetterRoutingKey':'k'} | 400 INVALID_ARGUMENT deadLetterRoutingKey
        POST /queues {'name':'q','deadLetters':'exchange:x','deadLetterRoutingKey':1} | 400 INVALID_ARGUMENT deadLetterRoutingKey
        GET /queues/q | 404 UNKNOWN_QUEUE queue
        GET /queues?sort=age | 400 INVALID_ARGUMENT sort
        PATCH /queues/strict {} | 400 INVALID_ARGUMENT body
        PATCH /queues/strict {'orderedByKey':true} | 400 INVALID_ARGUMENT orderedByKey
        POST /queues/strict/purge {'dryRun':true} | 400 INVALID_ARGUMENT body
        POST /queues/strict/receive {'limit':2} | 400 INVALID_ARGUMENT body
        POST /queues/strict/receive?waitMillis=20001 | 400 INVALID_ARGUMENT waitMillis
        POST /queues/strict/receive?leaseMillis=1 | 400 INVALID_ARGUMENT leaseMillis
        POST /queues/strict/settle {'settlements':[]} | 400 INVALID_ARGUMENT settlements
        POST /queues/strict/settle {'settlements':[null]} | 400 INVALID_ARGUMENT settlements[0]
        POST /queues/strict/settle {'settlements':[{'receipt':'R','action':'ack'},{'receipt':'x','action':'ack'}]} | 400 INVALID_ARGUMENT settlements[1].receipt
        POST /queues/strict/settle {'settlements':[{'receipt':'R','action':'done'}]} | 400 INVALID_ARGUMENT settlements[0].action
        POST /queues/strict/settle {'settlements':[{'receipt':'R','action':'ack','millis':1}]} | 400 INVALID_ARGUMENT settlements[0].millis
        POST /queues/strict/settle {'settlements':[{'receipt':'R','action':'nack','reason':'r'}]} | 400 INVALID_ARGUMENT settlements[0].reason
        POST /queues/strict/settle {'settlements':[{'receipt':'R','action':'nack','millis':-1}]} | 400 INVALID_ARGUMENT millis
        GET /queues/strict/dead-letters?from=7 | 400 INVALID_ARGUMENT from
        POST /queues/strict/redrive {'positions':[]} | 400 INVALID_ARGUMENT positions
        POST /queues/strict/redrive {'positions':[null]} | 400 INVALID_ARGUMENT positions
        POST /queues/strict/rewind {} | 400 INVALID_ARGUMENT to
        POST /queues/strict/rewind {'to':'end'} | 400 INVALID_ARGUMENT to
        POST /queues/strict/rewind {'to':'0'} | 400 INVALID_ARGUMENT partition
        POST /queues/strict/rewind {'to':'@-1h','partition':0} | 400 INVALID_ARGUMENT partition
        GET /exchanges/absent | 404 UNKNOWN_EXCHANGE exchange
        """
            .replace("'R'", "'" + receipt + "'"));
    expect("strict", "1 0", "leased", "ackedTotal");
  }

  @Test
  void aPrincipalSeesAndChangesOnlyItsQueues() {
    assertThat(rows(alice.get("/queues").get("queues"), "name")).containsExactly("mine", "watched");
    assertThat(row(alice.get("/queues?topic=secret"), "total")).isEqualTo("0");
    assertThat(alice.post("/queues/mine/receive?waitMillis=20000", "").get("records")).hasSize(1);
    String settle =
        "{'settlements':[{'receipt':'%s','action':'ack'}]}"
            .formatted(receive("secret", "leaseMillis=600000").at("/0/queue/receipt").asText());

    for (String name : List.of("watched", "secret", "absent")) {
      for (String line :
          List.of(
              "DELETE / ",
              "PATCH / {'leaseMillis':500}",
              "POST /receive ",
              "POST /settle " + settle,
              "GET /dead-letters ",
              "POST /redrive {}",
              "POST /purge ",
              "POST /rewind {'to':'start'}")) {
        String[] call = line.split(" ", 3);
        assertThat(
                alice.problem(call[0], "/queues/" + name + call[1].replaceFirst("/$", ""), call[2]))
            .as("%s: %s", name, line)
            .startsWith("403 PERMISSION_DENIED");
      }
    }
    assertThat(alice.problem("GET", "/queues/secret", "")).startsWith("403");
    assertThat(alice.problem("GET", "/queues/secret/explanation", "")).startsWith("403");
    assertThat(alice.problem("POST", "/queues", "{'name':'new'}")).startsWith("403");
    // A receipt has no effect through another queue.
    assertThat(alice.send("POST", "/queues/mine/settle", settle).text())
        .doesNotContain("confirmed");
    expect("secret", "1 1", "ready", "leased");
  }

  @Test
  void anAmqpNameCountsOnlyIfItMapsToTheQueue() {
    Queue.Builder queue =
        Queue.newBuilder()
            .putAttributes("gateway.virtual-host", "/")
            .putAttributes("gateway.name", "a b");

    assertThat(
            QueueResponses.Definition.of(queue.setName(ResourceNames.queue("/", "a b")).build())
                .amqpName())
        .isEqualTo("a b");
    assertThat(QueueResponses.Definition.of(queue.setName("other").build()).amqpName()).isNull();
  }

  /** Creates a queue that has one record for each key. */
  private static void queue(String name, String... keys) {
    api.post("/queues", "{'name':'%s','leaseMillis':600000}".formatted(name));
    for (String key : keys) {
      api.post("/topics/%s/records?key=%s".formatted(name, key), "{}");
    }
  }

  private static JsonNode receive(String queue, String query) {
    return api.post("/queues/%s/receive?waitMillis=20000&%s".formatted(queue, query), "")
        .get("records");
  }

  /** Applies one action to each of the first records, and returns the outcomes. */
  private static String settle(String queue, JsonNode records, String... actions) {
    List<String> entries = new ArrayList<>();
    for (String action : actions) {
      entries.add(
          "{'receipt':%s,'action':%s}"
              .formatted(records.get(entries.size()).at("/queue/receipt"), action));
    }
    return row(
        api.post("/queues/" + queue + "/settle", "{'settlements':" + entries + "}"), "outcomes");
  }

  private static void expect(String queue, String values, String... fields) {
    eventually()
        .untilAsserted(
            () -> assertThat(row(api.get("/queues/" + queue), fields)).isEqualTo(values));
  }
}
