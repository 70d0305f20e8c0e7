package dev.funes.http.admin;

import static dev.funes.http.admin.Api.eventually;
import static dev.funes.http.admin.Api.row;
import static dev.funes.http.admin.Api.rows;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.broker.BrokerErrors;
import dev.funes.http.TestHttp;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class TopicRoutesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http");

  private final Api api = new Api(TestHttp.of(CLUSTER, 1));

  @Test
  void aTopicIsListedFromItsCreationUntilItsDeletion() {
    TestHttp.Reply created = api.send("POST", "/topics", "\uFEFF{'name':'brief'}\r\n");

    assertThat(created.status()).isEqualTo(201);
    assertThat(created.headers().firstValue("Location")).contains("/api/v1/topics/brief");
    assertThat(names("search=brief")).containsExactly("brief");
    assertThat(api.problem("POST", "/topics", "{'name':'brief'}"))
        .isEqualTo("409 TOPIC_EXISTS name");

    long id = created.json().get("id").asLong();
    assertThat(api.problem("DELETE", "/topics/brief?id=" + (id + 1), ""))
        .isEqualTo("404 UNKNOWN_TOPIC topic");
    api.delete("/topics/brief?id=" + id);

    assertThat(names("search=brief")).isEmpty();
    assertThat(api.problem("GET", "/topics/brief", "")).isEqualTo("404 UNKNOWN_TOPIC topic");
  }

  @Test
  void aCompactedTopicShowsItsPolicyAndWhyItsRecordsAreNotCompactedYet() {
    String configs = "{'cleanup.policy':'compact','min.cleanable.dirty.ratio':0.25}";
    JsonNode created = api.post("/topics", "{'name':'latest','configs':" + configs + "}");
    api.post("/topics/latest/records?key=k", "{}");

    assertThat(row(created, "cleanupPolicy")).isEqualTo("compact");
    assertThat(configs(created))
        .contains(
            "min.cleanable.dirty.ratio 0.25 0.5 true",
            "delete.retention.ms 86400000 86400000 false");
    assertThat(rows(api.get("/topics?search=latest").get("topics"), "cleanupPolicy"))
        .containsExactly("compact");
    eventually()
        .until(() -> findings("latest"), codes -> codes.contains("compaction-open-segment"));

    api.send("PATCH", "/topics/latest", "{'configs':{'max.compaction.lag.ms':1}}").ok();
    eventually().until(() -> findings("latest"), List.of("healthy")::equals);

    JsonNode reverted =
        api.send(
                "PATCH", "/topics/latest?allowDataLoss=true", "{'configs':{'cleanup.policy':null}}")
            .ok();
    assertThat(row(reverted, "cleanupPolicy")).isEqualTo("delete");
  }

  private List<String> findings(String topic) {
    return rows(api.get("/topics/" + topic + "/explanation").get("findings"), "code");
  }

  @Test
  void configsShowTheirDefaultsAndReturnToThem() {
    api.post("/topics", "{'name':'tuned','configs':{'retention.ms':60000,'preallocate':true}}");
    assertThat(configs(api.get("/topics/tuned")))
        .contains(
            "retention.ms 60000 604800000 true",
            "retention.bytes -1 -1 false",
            "preallocate true false true");

    String change =
        "{'partitionCount':3,'configs':{'retention.ms':null,'preallocate':null,'retention.bytes':'9000000'}}";
    JsonNode changed = api.send("PATCH", "/topics/tuned", change).ok();

    assertThat(row(changed, "partitionCount")).isEqualTo("3");
    assertThat(configs(changed))
        .contains("retention.ms 604800000 604800000 false", "retention.bytes 9000000 -1 true")
        .noneMatch(config -> config.startsWith("preallocate"));
    assertThat(configs(api.send("PATCH", "/topics/tuned", change).ok()))
        .isEqualTo(configs(changed));
  }

  @Test
  void aChangeWithOneInvalidPartChangesNothing() {
    api.topic("whole", 0, 0);

    assertThat(
            api.problem(
                "PATCH", "/topics/whole", "{'partitionCount':1,'configs':{'retention.ms':5000}}"))
        .isEqualTo("400 INVALID_ARGUMENT partitionCount");
    assertThat(
            api.problem(
                "PATCH", "/topics/whole", "{'partitionCount':4,'configs':{'retention.ms':'x'}}"))
        .isEqualTo("400 INVALID_ARGUMENT configs");

    JsonNode topic = api.get("/topics/whole");
    assertThat(row(topic, "partitionCount")).isEqualTo("2");
    assertThat(configs(topic)).noneMatch(config -> config.endsWith("true"));
  }

  @Test
  void aChangeThatFailsAfterItsFirstPartSaysSo() {
    assertThat(TopicChangeRoutes.afterConfigs(BrokerErrors.unavailable("no leader")).document())
        .containsEntry("status", 409)
        .containsEntry("code", "PARTIALLY_WRITTEN")
        .containsEntry(
            "detail", "the configs were changed, but no partitions were added: no leader");
    assertThat(TopicChangeRoutes.afterConfigs(BrokerErrors.unknownOutcome("lost")).status())
        .isEqualTo(504);
  }

  @Test
  void topicsAreSearchedSortedAndPagedWithTheLagOfTheirGroups() {
    api.topic("list-a", 2);
    api.topic("list-b", 3, 2);
    api.topic("list-c", 1);
    api.commit("near", "list-b", 3, 1);
    api.commit("far", "list-b", 0, 1);
    api.commit("far", "list-c", 0);

    assertThat(names("search=LIST-&order=desc")).containsExactly("list-c", "list-b", "list-a");
    JsonNode page = api.get("/topics?search=list-&offset=1&limit=1");
    assertThat(row(page, "total")).isEqualTo("3");
    assertThat(rows(page.get("topics"), "name", "partitionCount")).containsExactly("list-b 2");
    eventually()
        .untilAsserted(() -> {
          assertThat(
                  rows(
                      api.get("/topics?search=list-b").at("/topics/0/groups"),
                      "group",
                      "lagRecords"))
              .containsExactly("far 4", "near 1");
          assertThat(names("search=list-&sort=recordCount"))
              .containsExactly("list-c", "list-a", "list-b");
          assertThat(names("search=list-&sort=lagRecords"))
              .containsExactly("list-c", "list-b", "list-a");
          assertThat(names("search=list-&sort=lagRecords&order=desc"))
              .containsExactly("list-b", "list-c", "list-a");
        });

    api.delete("/groups/far");
    eventually()
        .untilAsserted(() ->
            assertThat(rows(api.get("/topics/list-b").get("groups"), "group"))
                .containsExactly("near"));
  }

  @Test
  void partitionsShowTheirOffsetsAndLeaders() {
    api.topic("parts", 1, 3, 0);

    JsonNode page = api.get("/topics/parts/partitions?sort=recordCount&order=desc&limit=2");

    assertThat(row(page, "total")).isEqualTo("3");
    assertThat(rows(page.get("partitions"), "partition", "replicas", "startOffset", "endOffset"))
        .containsExactly("1 [1] 0 3", "0 [1] 0 1");
    eventually()
        .untilAsserted(() ->
            assertThat(row(api.get("/topics/parts"), "recordCount", "leaderlessPartitionCount"))
                .isEqualTo("4 0"));
  }

  @Test
  void badInputNamesItsFieldAndChangesNothing() {
    api.topic("kept", 0);

    api.assertProblems(
        """
        POST /topics                                                     | 400 INVALID_ARGUMENT body
        POST /topics {}                                                  | 400 INVALID_ARGUMENT name
        POST /topics {'name':'bad name'}                                 | 400 INVALID_ARGUMENT name
        POST /topics {'name':'bad','partitions':2}                       | 400 INVALID_ARGUMENT partitions
        POST /topics {'name':'bad','partitionCount':0}                   | 400 INVALID_ARGUMENT partitionCount
        POST /topics {'name':'bad','partitionCount':2147483647}          | 400 LIMIT_EXCEEDED partitionCount
        POST /topics {'name':'bad','configs':{'color':'red'}}            | 400 INVALID_ARGUMENT configs
        POST /topics {'name':'bad','configs':{'retention.ms':null}}      | 400 INVALID_ARGUMENT configs
        POST /topics {'name':'bad','configs':{'cleanup.policy':[]}}      | 400 INVALID_ARGUMENT configs
        POST /topics?dryRun {'name':'bad'}                               | 400 INVALID_ARGUMENT dryRun
        PATCH /topics/kept {}                                            | 400 INVALID_ARGUMENT body
        PATCH /topics/kept {'partitionCount':2147483647}                 | 400 LIMIT_EXCEEDED partitionCount
        PATCH /topics/bad {'configs':{'retention.ms':5000}}              | 404 UNKNOWN_TOPIC topic
        DELETE /topics/kept {'dryRun':true}                              | 400 INVALID_ARGUMENT body
        DELETE /topics/kept?id=0                                         | 400 INVALID_ARGUMENT id
        GET /topics/bad%20name                                           | 400 INVALID_ARGUMENT topic
        GET /topics?sort=color                                           | 400 INVALID_ARGUMENT sort
        GET /topics?order=up                                             | 400 INVALID_ARGUMENT order
        GET /topics?limit=10001                                          | 400 INVALID_ARGUMENT limit
        GET /topics/kept/partitions?offset=-1                            | 400 INVALID_ARGUMENT offset
        GET /topics/bad/explanation                                      | 404 UNKNOWN_TOPIC topic
        GET /activity?topic=bad                                          | 404 UNKNOWN_TOPIC topic
        GET /activity?topic=kept&node=1                                  | 400 INVALID_ARGUMENT node
        GET /activity?node=9                                             | 400 INVALID_ARGUMENT node
        GET /activity?group=                                             | 400 INVALID_ARGUMENT group
        GET /activity?after=now                                          | 400 INVALID_ARGUMENT after
        GET /nodes/9/explanation                                         | 400 INVALID_ARGUMENT node
        GET /nodes/one/explanation                                       | 400 INVALID_ARGUMENT node
        """);

    assertThat(names("search=bad")).isEmpty();
    assertThat(row(api.get("/topics/kept"), "partitionCount")).isEqualTo("1");
  }

  private List<String> names(String query) {
    return rows(api.get("/topics?" + query).get("topics"), "name");
  }

  private static List<String> configs(JsonNode topic) {
    return rows(topic.get("configs"), "name", "value", "defaultValue", "explicit");
  }
}
