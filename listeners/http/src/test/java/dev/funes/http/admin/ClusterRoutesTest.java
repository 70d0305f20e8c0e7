package dev.funes.http.admin;

import static dev.funes.http.admin.Api.eventually;
import static dev.funes.http.admin.Api.row;
import static dev.funes.http.admin.Api.rows;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.http.TestHttp;
import dev.funes.server.testing.FunesCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class ClusterRoutesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withListener("http");

  @Test
  void anyNodeReportsTheClusterWhileItLosesNodesAndItsQuorum() {
    Api api = new Api(TestHttp.of(CLUSTER, 1));
    // A change of leader can leave the outcome of a request open, so repeat it until it is done.
    eventually()
        .until(() ->
            node(2).once("POST", "/topics", "{'name':'orders','partitionCount':6}").status()
                == 409);
    assertThat(rows(node(3).get("/topics").get("topics"), "name")).containsExactly("orders");
    String commit = "{'offsets':[{'topic':'orders','partition':0,'offset':0}]}";
    eventually()
        .until(() -> node(3).once("POST", "/groups/shipping/offsets", commit).status() == 204);
    for (int id = 1; id <= 3; id++) {
      assertThat(node(id).offsets("shipping")).containsExactly("0");
    }
    eventually()
        .untilAsserted(() -> {
          JsonNode cluster = api.get("/cluster");
          assertThat(
                  row(cluster, "healthy", "nodeId", "topicCount", "partitionCount", "groupCount"))
              .isEqualTo("true 1 1 6 1");
          assertThat(
                  cluster
                      .get("nodes")
                      .valueStream()
                      .mapToInt(each -> each.get("ledPartitions").asInt())
                      .sum())
              .isEqualTo(6);
          assertThat(cluster.at("/nodes/1/listeners/http").asText())
              .isEqualTo(CLUSTER.address("http", 2));
        });

    CLUSTER.kill(3);
    eventually()
        .untilAsserted(() -> {
          JsonNode cluster = api.get("/cluster");
          assertThat(rows(cluster.get("nodes"), "reachable"))
              .containsExactly("true", "true", "false");
          assertThat(row(cluster.at("/nodes/2"), "version", "heapUsedBytes", "rates"))
              .isEqualTo("null null null");
          assertThat(cluster.get("problems").toString()).contains("node 3");
          assertThat(rows(api.get("/groups").get("groups"), "name", "topics"))
              .containsExactly("shipping [orders]");
        });
    assertThat(row(api.get("/nodes/3/explanation"), "severity")).isEqualTo("problem");

    CLUSTER.kill(2);
    assertThat(row(api.get("/cluster"), "healthy")).isEqualTo("false");
    eventually()
        .untilAsserted(() -> {
          JsonNode topics = api.once("GET", "/topics", "").ok();
          assertThat(row(topics, "stale")).isEqualTo("true");
          assertThat(rows(topics.get("topics"), "name")).containsExactly("orders");
          assertThat(row(api.once("GET", "/groups", "").ok(), "stale")).isEqualTo("true");
        });
    assertThat(row(api.get("/topics/orders"), "partitionCount")).isEqualTo("6");

    JsonNode activity = api.get("/activity");
    JsonNode times = activity.get("timeMillis");
    assertThat(times).isNotEmpty();
    assertThat(activity.get("series"))
        .isNotEmpty()
        .allMatch(series -> series.size() == times.size());
    long first = times.get(0).asLong();
    assertThat(api.get("/activity?node=3&after=" + first).get("timeMillis"))
        .allMatch(time -> time.asLong() > first);
  }

  private static Api node(int id) {
    return new Api(TestHttp.of(CLUSTER, id));
  }
}
