package dev.funes.http.admin;

import static dev.funes.http.admin.Api.row;
import static dev.funes.http.admin.Api.rows;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.client.MirrorAdmin;
import dev.funes.client.MirrorInfo;
import dev.funes.http.TestHttp;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class MirrorRoutesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http").withSecurity();

  /** Fills the broker's first page. */
  private static final int IDLE_MIRRORS = 200;

  private static Api api;

  @BeforeAll
  static void createMirrors() {
    api = new Api(TestHttp.as(CLUSTER, 1, "admin"));
    try (Admin admin = TestHttp.admin(CLUSTER)) {
      MirrorAdmin mirrors = admin.mirrors();
      for (int i = 0; i < IDLE_MIRRORS; i++) {
        create(mirrors, "idle-" + i);
      }
      mirrors.fence(create(mirrors, "orders-fenced"));
      mirrors.release(create(mirrors, "orders-released"));
      mirrors.report(
          List.of(
              create(mirrors, "orders").withProgress(7, List.of()),
              create(mirrors, "orders-stopped").withProgress(1L << 33, List.of("truncated"))));
      admin
          .security()
          .addRules(
              List.of(AccessRule.allow("alice", Operation.DESCRIBE, ResourceType.TOPIC, "orders")));
    }
  }

  private static MirrorInfo create(MirrorAdmin mirrors, String topic) {
    return mirrors.create(topic, "old", topic, List.of(0L));
  }

  @Test
  void theListHasTheLatestReports() {
    assertThat(
            rows(
                api.get("/mirrors?search=ORDERS&sort=lag&order=desc").get("mirrors"),
                "topic",
                "source",
                "state",
                "lag",
                "stoppedPartitions",
                "errors"))
        .containsExactly(
            "orders-stopped old stopped 8589934592 1 [truncated]",
            "orders old copying 7 0 []",
            "orders-fenced old fenced 0 0 []");
  }

  @Test
  void theListIsPagedAndFiltered() {
    JsonNode page = api.get("/mirrors?limit=1&offset=" + IDLE_MIRRORS);
    assertThat(page.get("total").asInt()).isEqualTo(IDLE_MIRRORS + 3);
    assertThat(rows(page.get("mirrors"), "topic")).containsExactly("orders");
    assertThat(rows(api.get("/mirrors?topic=orders").get("mirrors"), "topic"))
        .containsExactly("orders");
    assertThat(api.get("/mirrors?topic=orders-released").get("mirrors")).isEmpty();
    assertThat(api.problem("GET", "/mirrors?sort=size", "")).isEqualTo("400 INVALID_ARGUMENT sort");
  }

  @Test
  void aPrincipalSeesOnlyTheMirrorsThatItMayDescribe() {
    JsonNode list = new Api(TestHttp.as(CLUSTER, 1, "alice")).get("/mirrors");
    assertThat(row(list, "total")).isEqualTo("1");
    assertThat(rows(list.get("mirrors"), "topic")).containsExactly("orders");
  }

  @Test
  void aMirrorRejectsMorePartitions() {
    api.get("/mirrors");
    assertThat(api.problem("PATCH", "/topics/orders", "{'partitionCount':4}"))
        .startsWith("400 INVALID_ARGUMENT partition");
  }

  @Test
  void aMirrorRejectsRecords() {
    assertThat(api.problem("POST", "/topics/orders/records", "{}"))
        .isEqualTo("400 INVALID_ARGUMENT mirror");
  }
}
