package dev.funes.http.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRuleFilter;
import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.LogPosition;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QuotaLimits;
import dev.funes.client.TopicPartition;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.http.TestHttp;
import dev.funes.server.grpc.ApiLimits;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Produces to and reads from one secure node. */
@Timeout(120)
@Tag("cluster")
class RecordRoutesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1)
          .withListener("http")
          .withSecurity()
          .with(ApiLimits.DEFAULTS.withSizes(1 << 20, 4 << 20));

  private static TestHttp http;
  private static Admin admin;

  @BeforeAll
  static void connect() {
    http = TestHttp.as(CLUSTER, 1, "admin");
    admin = TestHttp.admin(CLUSTER);
  }

  @AfterAll
  static void disconnect() {
    admin.close();
  }

  @Test
  void aRecordIsReadAsItWasProducedAndCanBeProducedAgain() {
    TestTopic topic = topic("round-trip", 3);
    topic.produce("key=k&partition=2&header=a=b=c&timestamp=1970-01-01T00:00:01Z", "é").ok();
    topic
        .produceBatch(
            List.of("{'key_base64':'/w==','partition':2,'timestamp':5,'headers':[{'name':'n'}]}"))
        .ok();

    List<JsonNode> records = topic.readAll("");
    assertThat(records)
        .map(record -> record.toString().replace('"', '\''))
        .containsExactly(
            "{'topic':'round-trip','partition':2,'offset':0,'timestamp':1000,'key':'k','value':'é','headers':[{'name':'a','value':'b=c'}]}",
            "{'topic':'round-trip','partition':2,'offset':1,'timestamp':5,'key_base64':'/w==','value':null,'headers':[{'name':'n','value':null}]}");
    TestTopic copy = topic("copy", 3);
    copy.produceBatch(records.stream().map(JsonNode::toString).toList()).ok();
    assertThat(copy.readAll("").toString())
        .isEqualTo(records.toString().replace("round-trip", "copy"));
  }

  @Test
  void anIdempotencyKeyNeedsAWindowAndThenTheSameContent() {
    TestTopic topic = topic("payments", 2);
    problem(topic.produceOnce("order-17", "", "ten"), 400, "INVALID_ARGUMENT");
    admin.alterTopicConfigs("payments", Map.of("deduplicate.ms", "3600000"), List.of());
    JsonNode first = topic.produceOnce("order-17", "key=anna", "ten").ok().at("/records/0");

    JsonNode resent = topic.produceOnce("order-17", "key=anna", "ten").ok().at("/records/0");

    assertThat(first.has("timestamp")).isTrue();
    assertThat(resent.toString())
        .isEqualTo(
            "{\"partition\":%s,\"offset\":0,\"duplicate\":true}".formatted(first.get("partition")));
    problem(topic.produceOnce("order-17", "key=anna", "five"), 422, "ID_CONFLICT");
    for (String key : List.of("alice", "carol", "dave", "erin")) {
      problem(topic.produceOnce("order-17", "key=" + key, "ten"), 422, "ID_CONFLICT");
    }
    assertThat(topic.values("")).containsExactly("ten");
  }

  @Test
  void anInvalidRecordKeepsTheWholeBatchFromBeingWritten() {
    TestTopic topic = topic("invalid", 2);
    String good = "{'partition':0,'value':'a'}";

    problem(topic.produceBatch(List.of(good, "{'partition':2}")), 404, "UNKNOWN_PARTITION");
    problem(topic.produce("header=funes-deliver-at=2027-01-10", "a"), 400, "INVALID_ARGUMENT");
    problem(topic.produceBatch(List.of(good, sized(1, 1 << 20))), 413, "RECORD_TOO_LARGE");
    admin.alterTopicConfigs("invalid", Map.of("max.message.bytes", "2000"), List.of());
    problem(topic.produceBatch(List.of(good, sized(1, 2_000))), 413, "BATCH_TOO_LARGE");
    admin.alterTopicConfigs(
        "invalid", Map.of("message.timestamp.before.max.ms", "3600000"), List.of());
    problem(
        topic.produceBatch(List.of(good, "{'partition':1,'timestamp':5}")),
        400,
        "INVALID_ARGUMENT");
    admin.alterTopicConfigs("invalid", Map.of("cleanup.policy", "compact"), List.of());
    problem(
        topic.produceBatch(List.of("{'partition':1,'key':'k'}", good)), 400, "INVALID_ARGUMENT");
    assertThat(topic.readAll("")).isEmpty();
    problem(new TestTopic(http, "missing").produce("", "a"), 404, "UNKNOWN_TOPIC");
  }

  @Test
  void pagesTailsAndValuesRespectTransactions() {
    TestTopic topic = topic("isolated", 2);
    try (var producer = TransactionalProducer.open(TestHttp.adminConfig(CLUSTER), "isolated")) {
      transaction(producer, 0, "1").commit();
      transaction(producer, 1, "2").commit();
      transaction(producer, 0, "3").commit();
      transaction(producer, 0, Collections.nCopies(3_000, "4").toArray(String[]::new)).abort();
      Transaction open = transaction(producer, 0, "5");

      assertThat(topic.values("partial&limit=1")).containsExactly("1", "2", "3");
      assertThat(topic.values("partial&limit=1&order=newest")).containsExactly("3", "2", "1");
      assertThat(topic.values("partial&partition=0&from=-2")).containsExactly("1", "3");
      assertThat(topic.read("partial&partition=0&order=newest&limit=1").ok().get("records"))
          .hasSize(1);
      assertThat(topic.values("partition=0&from=-2&isolation=uncommitted"))
          .containsExactly("4", "5");
      problem(topic.read("isolation=dirty"), 400, "INVALID_ARGUMENT");
      assertThat(topic.read("partial").ok().get("hidden").asLong()).isEqualTo(1);
      var held = http.get(topic.path() + "/records?until=end");
      problem(held, 503, "OPEN_TRANSACTION");
      assertThat(held.text()).contains("the open transaction of 'isolated'");
      String records = topic.path() + "/partitions/0/records/";
      problem(http.get(records + "1/value"), 404, "NOT_FOUND");
      problem(http.get(records + "4/value"), 404, "NOT_FOUND");
      assertThat(http.get(records + "4/value?isolation=uncommitted").text()).isEqualTo("4");
      assertThat(http.get(topic.path()).ok().get("recordCount").asLong()).isEqualTo(3_004);
      try (TestTail tail = topic.tail("from=end")) {
        open.commit();
        assertThat(tail.nextValue()).isEqualTo("5");
      }
    }
  }

  /** Sends numbers, each with its value as its timestamp. */
  private static Transaction transaction(
      TransactionalProducer producer, int partition, String... values) {
    Transaction transaction = producer.begin();
    for (String value : values) {
      var _ =
          transaction.send(
              new ProducerRecord(
                  "isolated",
                  partition,
                  null,
                  NewRecord.utf8(value),
                  List.of(),
                  Long.parseLong(value)));
    }
    transaction.flush();
    return transaction;
  }

  @Test
  void pagesMergePartitionsByTimeInBothOrders() {
    TestTopic topic = topic("merged", 5);
    Random random = new Random(1);
    List<Integer> partitions = random.ints(600, 0, 4).boxed().toList();
    topic
        .produceBatch(
            IntStream.range(0, 600)
                .mapToObj(i ->
                    "{'partition':%d,'timestamp':%d,'value':'%d'}"
                        .formatted(partitions.get(i), i, i))
                .toList())
        .ok();

    assertThat(topic.values("limit=97")).isEqualTo(numbers(i -> true));
    assertThat(topic.values("limit=97&order=newest")).isEqualTo(numbers(i -> true).reversed());
    assertThat(topic.values("from=@100&until=@110&limit=3"))
        .isEqualTo(numbers(i -> i >= 100 && i < 110));
    assertThat(topic.values("partition=0&partition=2-4&limit=10000"))
        .isEqualTo(numbers(i -> partitions.get(i) != 1));
    String rare = TestTopic.filter("json % 71 == 3");
    assertThat(topic.values("limit=2" + rare)).isEqualTo(numbers(i -> i % 71 == 3));
    assertThat(topic.values("limit=2&order=newest" + rare))
        .isEqualTo(numbers(i -> i % 71 == 3).reversed());
    List<String> second = numbers(i -> partitions.get(i) == 1);
    assertThat(topic.values("partition=1&from=7&until=9")).isEqualTo(second.subList(7, 9));
    assertThat(topic.values("partition=1&from=-1")).containsExactly(second.getLast());
    assertThat(topic.values("from=end")).isEmpty();
  }

  @Test
  void aPageOfLargeRecordsIsShortUnlessTheyAreTruncated() {
    TestTopic topic = topic("large", 2);
    // A control character takes six bytes in JSON.
    String value = "\1".repeat(150_000);
    IntStream.range(0, 6).forEach(i -> topic.produce("partition=" + i % 2, value).ok());
    topic.produce("partition=0", "aé").ok();

    JsonNode page = topic.read("").ok();
    int size = page.get("records").size();
    assertThat(size).isBetween(1, 5);
    assertThat(topic.values("truncate=2&cursor=" + page.get("cursor").asText())).hasSize(7 - size);
    assertThat(topic.values("truncate=2")).hasSize(7).containsOnly("\1\1", "a");
    assertThat(topic.readAll("partition=0&from=-1&truncate=2").getFirst().toString())
        .endsWith("\"keyBytes\":0,\"valueBytes\":3,\"truncated\":true}");
  }

  @Test
  void aCursorFailsAtDeletedRecordsAndReachesNewRecordsAndPartitions() {
    TestTopic topic = topic("growing", 1);
    String cursor = "cursor=" + topic.read("").ok().get("cursor").asText();
    topic.produceBatch(List.of("{'value':'deleted'}", "{'value':'kept'}")).ok();
    String later = "cursor=" + topic.read("limit=1").ok().get("cursor").asText();
    admin.trimTopic("growing", new LogPosition.At(1), false);
    admin.commitOffsets("behind", List.of(CommittedOffset.of(new TopicPartition("growing", 0), 0)));
    for (String query : List.of(cursor, cursor + "&waitMillis=100", "from=0", "group=behind")) {
      problem(topic.read(query), 410, "OFFSET_OUT_OF_RANGE");
    }
    admin.addPartitions("growing", 2);
    topic.produce("partition=1", "added").ok();

    assertThat(topic.values(later)).containsExactly("kept", "added");
    admin.deleteTopic("growing");
    problem(topic.create(1).read(cursor), 410, "CURSOR_EXPIRED");
  }

  @Test
  void aGroupContinuesAfterTheOffsetsThatItCommits() {
    TestTopic topic = topic("work", 1);
    topic.produceBatch(List.of("{'value':'1'}", "{'value':'2'}")).ok();

    JsonNode page = topic.read("group=workers&limit=1").ok();
    String commit = "{\"offsets\":" + page.get("offsets") + "}";
    assertThat(http.post("/api/v1/groups/workers/offsets", commit).status()).isLessThan(300);
    assertThat(topic.values("group=workers")).containsExactly("2");
  }

  @Test
  void aReadWaitsForAMatchingRecord() {
    TestTopic topic = topic("waiting", 2);
    assertThat(topic.read("waitMillis=1").ok().get("records")).isEmpty();

    CompletableFuture<TestHttp.Reply> waiting =
        CompletableFuture.supplyAsync(
            () -> topic.read("from=end&waitMillis=30000" + TestTopic.filter("value == 'yes'")),
            Thread::startVirtualThread);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          topic.produceBatch(List.of("{'value':'no'}", "{'value':'yes'}")).ok();
          return waiting.isDone();
        });
    assertThat(waiting.join().ok().findValuesAsText("value")).isNotEmpty().containsOnly("yes");
  }

  @Test
  void aBadParameterIsNamedAlsoIfTheTopicIsEmpty() {
    TestTopic topic = topic("empty", 1);

    assertThat(topic.read("limit=1" + TestTopic.filter("key ==")).text()).contains("1:7");
    for (String query :
        List.of(
            "filter=nothing",
            "limit=0",
            "from=soon",
            "order=up",
            "partition=3-1",
            "cursor=x",
            "truncate=-1",
            "waitMillis=1&until=end",
            "group=g&order=newest",
            "form=1")) {
      JsonNode problem = problem(topic.read(query), 400, "INVALID_ARGUMENT");
      assertThat(problem.get("field").asText()).isEqualTo(query.substring(0, query.indexOf('=')));
    }
    problem(topic.read("partition=0-999999999"), 404, "UNKNOWN_PARTITION");
    JsonNode badName = problem(new TestTopic(http, "bad%20name").read(""), 400, "INVALID_ARGUMENT");
    assertThat(badName.get("field").asText()).isEqualTo("topic");
  }

  @Test
  void aValueIsAnAttachmentWhateverItsType() {
    TestTopic topic = topic("pages", 1);
    http.send("POST", topic.path() + "/records", "text/html", NewRecord.utf8("<b>hi</b>")).ok();
    topic.produceBatch(List.of("{'key':'gone'}")).ok();
    String records = topic.path() + "/partitions/0/records/";

    TestHttp.Reply value = http.get(records + "0/value");
    assertThat(value.text()).isEqualTo("<b>hi</b>");
    assertThat(value.headers().firstValue("Content-Type")).hasValue("application/octet-stream");
    assertThat(value.headers().firstValue("X-Content-Type-Options")).hasValue("nosniff");
    assertThat(value.headers().firstValue("Content-Disposition"))
        .hasValue("attachment; filename=\"pages-0-0.bin\"");
    assertThat(http.get(records + "1/value").status()).isEqualTo(204);
    problem(http.get(records + "2/value"), 404, "OFFSET_OUT_OF_RANGE");
  }

  @Test
  void aTailResumesFollowsNewPartitionsAndEndsWhenTheTopicIsDeleted() {
    TestTopic topic = topic("live", 1);
    topic.produce("", "before").ok();
    String id;
    try (TestTail tail = topic.tail("")) {
      topic.produceBatch(List.of("{'value':'1'}", "{'value':'no'}", "{'value':'2'}")).ok();
      assertThat(tail.nextValue()).isEqualTo("1");
      id = tail.lastId();
    }

    TestTopic resumed = topic.with(http.withHeader("Last-Event-ID", id));
    try (TestTail tail = resumed.tail("from=start" + TestTopic.filter("value != 'no'"))) {
      assertThat(tail.nextValue()).isEqualTo("2");
      admin.addPartitions("live", 2);
      topic.produce("partition=1", "3").ok();
      assertThat(tail.nextValue()).isEqualTo("3");
      admin.deleteTopic("live");
      assertThat(tail.next("problem").get("detail").asText()).isEqualTo("topic live was deleted");
      assertThat(tail.hasEnded()).isTrue();
    }
  }

  @Test
  void accessRulesApplyAndEndATail() {
    TestTopic topic = topic("secret", 1).with(TestHttp.as(CLUSTER, 1, "anna"));
    for (TestTopic each : List.of(topic, new TestTopic(topic.http(), "missing"))) {
      problem(each.produce("", "a"), 403, "PERMISSION_DENIED");
      for (String route : List.of("/records", "/records/tail", "/partitions/0/records/0/value")) {
        problem(each.http().get(each.path() + route), 403, "PERMISSION_DENIED");
      }
    }

    allow("anna", AccessRule.Operation.WRITE, "secret");
    topic.produce("", "a").ok();
    problem(topic.read(""), 403, "PERMISSION_DENIED");
    AccessRule read = allow("anna", AccessRule.Operation.READ, "secret");
    problem(topic.read("group=workers"), 403, "PERMISSION_DENIED");
    try (TestTail tail = topic.tail("from=start")) {
      assertThat(tail.nextValue()).isEqualTo("a");
      admin.security().removeRules(List.of(AccessRuleFilter.of(read)), false);
      assertThat(tail.next("problem").get("code").asText()).isEqualTo("PERMISSION_DENIED");
    }
  }

  @Test
  void aProducerFarAboveItsQuotaIsRejected() {
    TestTopic topic = topic("metered", 1).with(TestHttp.as(CLUSTER, 1, "ben"));
    allow("ben", AccessRule.Operation.ALL, "metered");
    admin.security().alterQuota("ben", QuotaLimits.NONE.withProduceBytesPerSecond(1_024));

    topic.produceBatch(List.of(sized(0, 500_000))).ok();
    TestHttp.Reply second = topic.produce("", "a");
    problem(second, 429, "QUOTA_EXCEEDED");
    assertThat(second.headers().firstValue("Retry-After")).isPresent();
    assertThat(topic.readAll("truncate=0")).hasSize(1);
  }

  private static AccessRule allow(String user, AccessRule.Operation operation, String topic) {
    AccessRule rule = AccessRule.allow(user, operation, AccessRule.ResourceType.TOPIC, topic);
    admin.security().addRules(List.of(rule));
    return rule;
  }

  private static TestTopic topic(String name, int partitions) {
    return new TestTopic(http, name).create(partitions);
  }

  private static String sized(int partition, int bytes) {
    return "{'partition':%d,'value':'%s'}".formatted(partition, "x".repeat(bytes));
  }

  private static List<String> numbers(Predicate<Integer> wanted) {
    return IntStream.range(0, 600).boxed().filter(wanted).map(String::valueOf).toList();
  }

  private static JsonNode problem(TestHttp.Reply reply, int status, String code) {
    assertThat(reply.status()).as(reply.text()).isEqualTo(status);
    assertThat(reply.json().get("code").asText()).isEqualTo(code);
    return reply.json();
  }
}
