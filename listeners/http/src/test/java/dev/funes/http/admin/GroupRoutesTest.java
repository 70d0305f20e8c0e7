package dev.funes.http.admin;

import static dev.funes.http.admin.Api.eventually;
import static dev.funes.http.admin.Api.row;
import static dev.funes.http.admin.Api.rows;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.RequestContext;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.Delivery;
import dev.funes.client.GroupOptions;
import dev.funes.client.Subscription;
import dev.funes.http.TestHttp;
import dev.funes.http.transport.NodeProbe;
import dev.funes.proto.v1.ResetOffsetsRequest;
import dev.funes.security.Principal;
import dev.funes.server.testing.FunesCluster;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class GroupRoutesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http");

  private final Api api = new Api(TestHttp.of(CLUSTER, 1));

  @BeforeAll
  static void createTopics() {
    Api api = new Api(TestHttp.of(CLUSTER, 1));
    api.topic("orders", 6, 4);
    api.topic("returns", 2);
  }

  @Test
  void aGroupWithAnyPrintableNameIsListedFromItsCreationUntilItsDeletion() {
    String name = "a/b %2F+?#<ü> shift_by";
    String encoded = URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    api.commit(encoded, "orders", 1, 4);

    assertThat(rows(api.get("/groups?state=empty&search=" + encoded).get("groups"), "name"))
        .containsExactly(name);
    assertThat(row(api.get("/groups/" + encoded), "name", "kind", "state", "assignor"))
        .isEqualTo(name + " native empty null");
    assertThat(api.get("/groups/" + encoded + "/explanation").get("findings")).isNotEmpty();

    api.delete("/groups/" + encoded);
    assertThat(api.get("/groups?search=" + encoded).get("groups")).isEmpty();
    assertThat(api.problem("GET", "/groups/" + encoded, "")).isEqualTo("404 UNKNOWN_GROUP group");
  }

  @Test
  void aGroupShowsItsMembersAndItsLag() {
    api.commit("live", "orders", 5, 1);
    api.commit("live", "returns", 0);
    ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
    GroupOptions options =
        GroupOptions.builder().clientId("packer").delivery(Delivery.MANUAL).build();
    try (Consumer consumer = Consumer.open(config, "live", options)) {
      consumer.subscribe(Subscription.to("orders"));

      eventually()
          .untilAsserted(() -> {
            consumer.poll(Duration.ofMillis(10));
            JsonNode group = api.get("/groups/live");
            assertThat(row(group, "state", "assignor", "lagRecords"))
                .isEqualTo("stable balanced 6");
            assertThat(rows(group.get("members"), "clientId", "partitionCount", "lagRecords"))
                .containsExactly("packer 2 4");
            assertThat(rows(group.get("topics"), "topic", "lagRecords"))
                .containsExactly("orders 4", "returns 2");
            JsonNode page =
                api.get("/groups/live/partitions?topic=orders&sort=lagRecords&order=desc");
            assertThat(rows(page.get("partitions"), "partition", "committedOffset", "endOffset"))
                .containsExactly("1 1 4", "0 5 6");
            assertThat(
                    rows(
                        api.get("/groups?search=live").get("groups"),
                        "memberCount",
                        "lagRecords",
                        "topics"))
                .containsExactly("1 6 [orders,returns]");
          });
      api.assertProblems(
          """
          DELETE /groups/live                                | 409 GROUP_NOT_EMPTY
          POST /groups/live/reset {'to':'shift','shiftBy':1} | 409 GROUP_NOT_EMPTY
          """);

      api.post("/groups/live/pause", "");
      assertThat(row(api.get("/groups/live"), "state", "paused")).isEqualTo("paused true");
      api.post("/groups/live/resume", "");
      assertThat(row(api.get("/groups/live"), "paused")).isEqualTo("false");
    }
  }

  @Test
  void aDryRunShowsEachTargetAndChangesNothing() {
    api.commit("plan", "orders", 1, 2);
    api.put("/groups/plan/bookmarks/early");
    api.commit("plan", "orders", 2, 1);
    api.commit("plan", "orders", 4, 3);

    assertThat(plan("'to':'start'")).containsExactly("4 0 null 4 0", "3 0 null 3 0");
    assertThat(plan("'to':'end'")).containsExactly("4 6 null 0 2", "3 4 null 0 1");
    assertThat(plan("'to':'time','timeMillis':0")).isEqualTo(plan("'to':'start'"));
    assertThat(plan("'to':'time','timeMillis':9000000000000")).isEqualTo(plan("'to':'end'"));
    assertThat(plan("'to':'offset','offset':5")).containsExactly("4 5 null 0 1", "3 4 5 0 1");
    assertThat(plan("'to':'shift','shiftBy':-1")).containsExactly("4 3 null 1 0", "3 2 null 1 0");
    assertThat(plan("'to':'bookmark','bookmark':'early'"))
        .containsExactly("4 1 null 3 0", "3 2 null 1 0");
    assertThat(plan("'to':'history','historyId':2"))
        .containsExactly("4 2 null 2 0", "3 1 null 2 0");
    String second = "'topics':[{'topic':'orders','partitions':[1]}]";
    assertThat(plan("'to':'history','historyId':2," + second)).containsExactly("3 1 null 2 0");
    assertThat(plan("'to':'end'," + second)).containsExactly("3 4 null 0 1");
    assertThat(plan("'to':'end','topics':[{'topic':'returns'}]"))
        .containsExactly("null 2 null 0 0");

    assertThat(api.offsets("plan")).containsExactly("4", "3");
    assertThat(api.get("/groups/plan/history").get("entries")).hasSize(3);
  }

  @Test
  void anUndoRevertsOnlyTheEntryThatItNames() {
    api.commit("undo", "orders", 4, 3);
    JsonNode reset = api.post("/groups/undo/reset", "{'to':'start'}");
    assertThat(row(reset, "dryRun", "historyId", "readAgainRecords")).isEqualTo("false 2 7");
    api.post("/groups/undo/reset", "{'to':'end'}");

    assertThat(api.problem("POST", "/groups/undo/undo", "{'historyId':2}"))
        .isEqualTo("409 OFFSET_CONFLICT historyId");
    assertThat(
            row(
                api.post("/groups/undo/undo", "{'historyId':3,'dryRun':true}"),
                "historyId",
                "undoneId"))
        .isEqualTo("null 3");
    assertThat(api.offsets("undo")).containsExactly("6", "4");

    List<CompletableFuture<Integer>> clicks =
        Stream.generate(() ->
                CompletableFuture.supplyAsync(
                    () -> api.send("POST", "/groups/undo/undo", "{'historyId':3}").status(),
                    Thread::startVirtualThread))
            .limit(4)
            .toList();
    assertThat(clicks.stream().map(CompletableFuture::join))
        .containsExactlyInAnyOrder(200, 409, 409, 409);
    assertThat(api.offsets("undo")).containsExactly("0", "0");

    api.post("/groups/undo/undo", "");
    assertThat(api.offsets("undo")).containsExactly("4", "3");
    assertThat(api.problem("POST", "/groups/undo/undo", "")).isEqualTo("409 NOTHING_TO_UNDO");
  }

  @Test
  void theCoordinatorChecksTheEntryOfAnUndo() {
    api.commit("direct", "orders", 4, 3);
    api.post("/groups/direct/reset", "{'to':'start'}");
    Broker broker = NodeProbe.of(CLUSTER).broker();
    ResetOffsetsRequest undo =
        ResetOffsetsRequest.newBuilder().setGroup("direct").setUndo(true).setUndoId(1).build();

    try (BrokerConnection connection = broker.connect("http", "")) {
      RequestContext context = RequestContext.ofClient(Principal.ANONYMOUS, connection);
      eventually()
          .ignoreException(BrokerException.class)
          .until(
              () ->
                  broker
                      .offsets()
                      .reset(context, undo)
                      .handle((_, failure) -> BrokerErrors.from(failure))
                      .join(),
              error -> error.code() == ErrorCode.OFFSET_CONFLICT);
    }

    assertThat(api.offsets("direct")).containsExactly("0", "0");
  }

  @Test
  void theHistoryShowsOnEveryPageWhatWasUndoneAndWhatCanBe() {
    api.commit("past", "orders", 4, 1);
    api.post("/groups/past/reset", "{'to':'offset','offset':2}");
    // More entries than the route reads at once.
    for (int i = 0; i < 11; i++) {
      api.post("/groups/past/reset", "{'to':'end'}");
      api.post("/groups/past/undo", "");
    }

    JsonNode newest = api.get("/groups/past/history?limit=2&changesLimit=1");
    assertThat(row(newest, "nextBefore", "undoableId")).isEqualTo("23 2");
    assertThat(rows(newest.get("entries"), "id", "cause", "undoneId", "undoneById", "changeCount"))
        .containsExactly("24 undo 23 null 2", "23 reset null 24 2");
    assertThat(newest.at("/entries/0/changes")).hasSize(1);

    JsonNode oldest = api.get("/groups/past/history?before=4");
    assertThat(row(oldest, "nextBefore")).isEqualTo("null");
    assertThat(
            rows(
                oldest.get("entries"),
                "id",
                "undoneById",
                "undoable",
                "forwardRecords",
                "backwardRecords"))
        .containsExactly("3 4 false 6 0", "2 null true 1 2", "1 null false 0 0");
    assertThat(rows(api.get("/groups/past/history?before=4&resetsOnly").get("entries"), "id"))
        .containsExactly("3", "2");

    api.post("/groups/past/reset", "{'to':'history','historyId':1}");
    assertThat(api.offsets("past")).containsExactly("4", "1");
    assertThat(rows(api.get("/groups/past/history?before=4&limit=1").get("entries"), "undoneById"))
        .containsExactly("4");
  }

  @Test
  void aResetOfADeletedTopicCannotBeUndone() {
    api.topic("gone", 1);
    api.commit("left", "orders", 1);
    api.post("/groups/left/reset", "{'to':'end'}");
    api.post("/groups/left/reset", "{'to':'end','topics':[{'topic':'gone'}]}");
    api.delete("/topics/gone");

    assertThat(row(api.get("/groups/left/history"), "undoableId")).isEqualTo("2");
    assertThat(row(api.post("/groups/left/undo", "{'historyId':2}"), "undoneId")).isEqualTo("2");
  }

  @Test
  void aBookmarkKeepsTheOffsetsUntilItIsReplacedOrDeleted() {
    String path = "/groups/marked/bookmarks/v1";
    String atBookmark = "/groups/marked/offsets?bookmark=v1";
    api.commit("marked", "orders", 1, 2);
    assertThat(row(api.put(path), "name", "partitionCount", "topics")).isEqualTo("v1 2 [orders]");
    api.commit("marked", "orders", 3, 4);

    assertThat(api.problem("PUT", path, "")).isEqualTo("409 BOOKMARK_EXISTS name");
    assertThat(rows(api.get(atBookmark).get("offsets"), "offset")).containsExactly("1", "2");
    assertThat(
            rows(api.get("/groups/marked/offsets?historyId=1&offset=1").get("offsets"), "offset"))
        .containsExactly("2");
    assertThat(api.get("/groups/marked/offsets?timeMillis=1").get("offsets")).isEmpty();

    api.put(path + "?replace");
    assertThat(rows(api.get(atBookmark).get("offsets"), "offset")).containsExactly("3", "4");
    assertThat(rows(api.get("/groups/marked/bookmarks").get("bookmarks"), "name"))
        .containsExactly("v1");

    api.delete(path);
    assertThat(api.problem("DELETE", path, "")).isEqualTo("404 UNKNOWN_BOOKMARK name");
  }

  @Test
  void badInputNamesItsFieldAndChangesNothing() {
    api.commit("g", "orders", 1);

    api.assertProblems(
        """
        POST /groups/g/reset {}                                        | 400 INVALID_ARGUMENT to
        POST /groups/g/reset {'to':'middle'}                           | 400 INVALID_ARGUMENT to
        POST /groups/g/reset {'to':'time'}                             | 400 INVALID_ARGUMENT timeMillis
        POST /groups/g/reset {'to':'offset','offset':-1}               | 400 INVALID_ARGUMENT offset
        POST /groups/g/reset {'to':'end','offset':1}                   | 400 INVALID_ARGUMENT offset
        POST /groups/g/reset {'to':'end','dryrun':true}                | 400 INVALID_ARGUMENT dryrun
        POST /groups/g/reset?dryRun {'to':'end'}                       | 400 INVALID_ARGUMENT dryRun
        POST /groups/g/reset {'to':'end','topics':[]}                  | 400 INVALID_ARGUMENT topics
        POST /groups/g/reset {'to':'end','topics':[null]}              | 400 INVALID_ARGUMENT topics[0]
        POST /groups/g/reset {'to':'end','topics':[{'topic':'no'}]}    | 404 UNKNOWN_TOPIC topics
        POST /groups/g/reset {'to':'bookmark','bookmark':'no'}         | 404 UNKNOWN_BOOKMARK bookmark
        POST /groups/g/reset {'to':'history','historyId':9}            | 400 INVALID_ARGUMENT historyId
        POST /groups/g/reset {'to':'history','historyId':0}            | 400 INVALID_ARGUMENT historyId
        POST /groups/no/reset {'to':'end'}                             | 404 UNKNOWN_GROUP group
        POST /groups/g/undo {'historyId':0}                            | 400 INVALID_ARGUMENT historyId
        POST /groups/g/offsets {'offsets':[]}                          | 400 INVALID_ARGUMENT offsets
        POST /groups/g/offsets {'offsets':[{'topic':'orders'}]}        | 400 INVALID_ARGUMENT offsets[0].partition
        POST /groups/g/pause {'dryRun':true}                           | 400 INVALID_ARGUMENT body
        POST /groups/no/pause                                          | 404 UNKNOWN_GROUP group
        GET /groups/g/offsets?historyId=1&bookmark=b                   | 400 INVALID_ARGUMENT bookmark
        GET /groups/g/offsets?historyId=9                              | 400 INVALID_ARGUMENT historyId
        GET /groups/g/history?limit=1001                               | 400 INVALID_ARGUMENT limit
        GET /groups/no/history                                         | 404 UNKNOWN_GROUP group
        GET /groups/a%0Ab                                              | 400 INVALID_ARGUMENT group
        GET /groups?state=dead                                         | 400 INVALID_ARGUMENT state
        PUT /groups/g/bookmarks/a%20b                                  | 400 INVALID_ARGUMENT name
        POST /groups/g/reset {'to':'end','topics':[{'topic':'orders','partitions':[]}]} | 400 INVALID_ARGUMENT topics[0].partitions
        POST /groups/g/reset {'to':'end','topics':[{'topic':'orders','partitions':[2]}]} | 404 UNKNOWN_PARTITION topics
        POST /groups/g/reset {'to':'shift','shiftBy':1,'topics':[{'topic':'returns'}]} | 400 INVALID_ARGUMENT shiftBy
        POST /groups/g/reset {'to':'history','historyId':1,'topics':[{'topic':'returns'}]} | 400 INVALID_ARGUMENT topics
        POST /groups/g/reset {'to':'history','historyId':1,'topics':[{'topic':'orders','partitions':[0,1]}]} | 400 INVALID_ARGUMENT topics
        POST /groups/g/offsets {'offsets':[{'topic':'orders','partition':0,'offset':7}]} | 400 INVALID_ARGUMENT offsets[0].offset
        POST /groups/g/offsets {'offsets':[{'topic':'orders','partition':-1,'offset':0}]} | 404 UNKNOWN_PARTITION offsets
        """);

    assertThat(api.get("/groups/g/history").get("entries")).hasSize(1);
    assertThat(row(api.get("/groups/g"), "paused")).isEqualTo("false");
  }

  private List<String> plan(String fields) {
    return rows(
        api.post("/groups/plan/reset", "{'dryRun':true," + fields + "}").get("partitions"),
        "fromOffset",
        "toOffset",
        "requestedOffset",
        "readAgainRecords",
        "skippedRecords");
  }
}
