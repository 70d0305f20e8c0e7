package dev.funes.http.admin;

import static dev.funes.http.admin.Api.eventually;
import static dev.funes.http.admin.Api.row;
import static dev.funes.http.admin.Api.rows;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.http.TestHttp;
import dev.funes.server.testing.FunesCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class RemovalRoutesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http").withSecurity();

  private final Api api = new Api(TestHttp.as(CLUSTER, 1, "admin"));
  private final Api alice = new Api(TestHttp.as(CLUSTER, 1, "alice"));

  @Test
  void aRemovalIsPreviewedReportedAndAudited() {
    api.post("/queues", "{'name':'jobs','leaseMillis':600000}");
    for (String key : List.of("a", "b", "c")) {
      api.post("/topics/jobs/records?key=" + key, "{}");
    }
    api.post("/queues/jobs/receive?waitMillis=20000&limit=1", "");

    JsonNode preview = remove("/queues/jobs", "'filter':'offset < 2','dryRun':true");
    assertThat(rows(preview.get("matches"), "key", "outcome"))
        .containsExactly("a delivered", "b removed");
    assertThat(row(remove("/queues/jobs", "'key':'b'"), "removed", "dryRun")).isEqualTo("1 false");
    JsonNode page = remove("/queues/jobs", "'positions':['0:0','0:1','0:2','0:2','0:3']");
    assertThat(row(page, "delivered", "alreadyRemoved", "removed", "notFound"))
        .isEqualTo("1 1 1 1");

    assertThat(row(api.get("/queues/jobs"), "ready", "leased", "droppedTotal"))
        .isEqualTo("0 1 {cancelled:2}");
    Path audit = CLUSTER.node(1).replica().dataDirectory().resolve("audit/audit.log");
    eventually()
        .untilAsserted(() ->
            assertThat(Files.readString(audit))
                .containsPattern("RemoveMessages.*removed: 1 queue: .*jobs.* key")
                .doesNotContain("offset < 2"));
    api.assertProblems(
        """
        POST /queues/jobs/remove {} | 400 INVALID_ARGUMENT body
        POST /queues/jobs/remove {'key':'a','messageId':'a'} | 400 INVALID_ARGUMENT body
        POST /queues/jobs/remove {'positions':[]} | 400 INVALID_ARGUMENT positions
        POST /queues/jobs/remove {'positions':['7:0']} | 404 UNKNOWN_PARTITION partition
        POST /queues/jobs/remove {'messageId':''} | 400 INVALID_ARGUMENT messageId
        POST /queues/jobs/remove {'filter':''} | 400 INVALID_ARGUMENT filter
        POST /queues/jobs/remove {'key':'a','cursor':'////'} | 400 INVALID_ARGUMENT cursor
        POST /queues/none/remove {'key':'a'} | 404 UNKNOWN_QUEUE queue
        POST /exchanges/none/remove {'key':'a'} | 404 UNKNOWN_EXCHANGE exchange
        """);
  }

  @Test
  void aQueueNeedsReadOnItselfAndOnItsTopic() {
    api.topic("payroll", 1);
    api.post("/queues", "{'name':'pay','topic':'payroll'}");
    String body = "{'positions':['0:0']}";
    assertThat(alice.send("POST", "/queues/pay/remove", body).status()).isEqualTo(403);

    allow(Operation.READ, ResourceType.GROUP, "pay");
    var denied = alice.send("POST", "/queues/pay/remove", body);
    assertThat(denied.status()).isEqualTo(403);
    assertThat(denied.text()).doesNotContain("payroll");

    allow(Operation.READ, ResourceType.TOPIC, "payroll");
    assertThat(row(alice.post("/queues/pay/remove", body), "removed")).isEqualTo("1");
  }

  @Test
  void anExchangeNeedsReadAndDeleteOnItsTopic() {
    api.post("/exchanges", "{'name':'later','delayed':true}");
    String body = "{'positions':['0:0']}";

    allow(Operation.READ, ResourceType.TOPIC, "exchange.later");
    allow(Operation.WRITE, ResourceType.TOPIC, "exchange.later");
    assertThat(alice.send("POST", "/exchanges/later/remove", body).status()).isEqualTo(403);

    allow(Operation.DELETE, ResourceType.TOPIC, "exchange.later");
    assertThat(row(alice.post("/exchanges/later/remove", body), "notFound")).isEqualTo("1");
  }

  /** Returns the first page with a match. */
  private JsonNode remove(String resource, String fields) {
    JsonNode page = api.post(resource + "/remove", "{" + fields + "}");
    while (page.get("matches").isEmpty() && !page.get("next").isNull()) {
      page =
          api.post(
              resource + "/remove",
              "{%s,'cursor':'%s'}".formatted(fields, page.get("next").asText()));
    }
    return page;
  }

  private static void allow(Operation operation, ResourceType type, String name) {
    try (Admin client = TestHttp.admin(CLUSTER)) {
      client.security().addRules(List.of(AccessRule.allow("alice", operation, type, name)));
    }
  }
}
