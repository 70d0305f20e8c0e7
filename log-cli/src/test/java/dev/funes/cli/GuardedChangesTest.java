package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.CleanupPolicy;
import dev.funes.client.CleanupSettings;
import dev.funes.client.ClientConfig;
import dev.funes.client.TopicSettings;
import dev.funes.server.testing.FunesCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A change that loses something happens only when it is asked for. */
@Timeout(120)
@Tag("cluster")
class GuardedChangesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http");

  @Test
  void aDryRunChangesNothingAndAScriptNeedsYes() {
    run("queue create jobs -p 1").succeeded();
    run("produce jobs a b").succeeded();
    run("queue consume jobs -n 1").succeeded();
    new Cli(CLUSTER.addresses())
        .runWithInput("\"string\"".getBytes(UTF_8), "schema", "register", "s", "-", "--type=avro")
        .succeeded();
    run("offsets commit g jobs/0=1").succeeded();

    Map.of(
            "queue rewind jobs --to start", "again from 0:0",
            "queue redrive jobs --discard", "discard 0 dead letters",
            "schema delete s", "soft-delete versions [1]",
            "offsets reset g --to end", "jobs/0")
        .forEach((command, change) -> {
          assertThat(run(command + " --dry-run").succeeded().text()).contains(change);
          run(command).failedWith(ExitCode.USAGE, "requires --yes");
        });
    run("session delete nobody --dry-run").failedWith(ExitCode.NOT_FOUND, "nobody");

    assertThat(run("queue consume jobs -e").succeeded().lines()).containsExactly("b");
    assertThat(run("consume jobs -e -g g").succeeded().lines()).containsExactly("b");
    run("schema get s").succeeded();
  }

  @Test
  void aCleanupPolicyThatDeletesRecordsMustBeAllowed() throws Exception {
    run("topic create prices -p 1").succeeded();
    run("produce prices -k k 1 2").succeeded();
    Map<String, String> compact = Map.of("cleanup.policy", "compact");

    try (Admin admin = Admin.open(ClientConfig.builder().servers(CLUSTER.addresses()).build());
        HttpClient http = HttpClient.newHttpClient()) {
      assertThatThrownBy(() -> admin.alterTopicConfigs("prices", compact, List.of()))
          .hasMessageContaining("may delete records");
      assertThatThrownBy(() ->
              admin.alterTopic(
                  "prices", TopicSettings.DEFAULTS, CleanupSettings.of(CleanupPolicy.COMPACT)))
          .hasMessageContaining("may delete records");
      HttpResponse<String> rejected = compactOverHttp(http, "");
      assertThat(rejected.statusCode()).isEqualTo(400);
      assertThat(rejected.body()).contains("\"field\":\"allowDataLoss\"");
      assertThat(admin.topic("prices").cleanup().policy()).isEqualTo(CleanupPolicy.DELETE);

      assertThat(compactOverHttp(http, "?allowDataLoss=true").statusCode()).isEqualTo(200);
      assertThat(admin.alterTopicConfigs("prices", compact, List.of()).cleanup().policy())
          .isEqualTo(CleanupPolicy.COMPACT);
    }
  }

  private static HttpResponse<String> compactOverHttp(HttpClient http, String query)
      throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create(
                    "http://" + CLUSTER.address("http", 1) + "/api/v1/topics/prices" + query))
            .header("Content-Type", "application/json")
            .method(
                "PATCH",
                HttpRequest.BodyPublishers.ofString(
                    "{\"configs\":{\"cleanup.policy\":\"compact\"}}"))
            .build();
    return http.send(request, HttpResponse.BodyHandlers.ofString());
  }

  private static Cli.Result run(String line) {
    return new Cli(CLUSTER.addresses()).run(line.split(" ", -1));
  }
}
