package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.funes.cli.common.ExitCode;
import dev.funes.security.tls.TlsMode;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Plaintext clients have full access to this cluster, and the rules apply to certificates. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class DiagnoseCommandsTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withSecurity(TlsMode.ALLOWED);

  private static Cli.Result run(String command) {
    return new Cli(CLUSTER.address(1)).run((command + " --timeout 60s").split(" ", -1));
  }

  private static Cli.Result runAsAlice(String command) {
    return run(
        "%s --tls-ca %s --tls-cert %s --tls-key %s"
            .formatted(
                command,
                CLUSTER.caFile(),
                CLUSTER.certificateFile("alice"),
                CLUSTER.keyFile("alice")));
  }

  private static JsonNode json(Cli.Result result) throws IOException {
    assertThat(result.text()).as(result.err()).isNotEmpty();
    return new ObjectMapper().readTree(result.text());
  }

  private static List<String> codes(Cli.Result result) throws IOException {
    return json(result).findValuesAsText("code");
  }

  /** The text without its line breaks. */
  private static String words(Cli.Result result) {
    return result.text().replaceAll("\\s+", " ");
  }

  /** An election or a slow node changes an explanation for a moment. */
  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofSeconds(90)).pollDelay(Duration.ZERO).untilAsserted(assertion);
  }

  @BeforeAll
  static void createGroup() {
    run("topic create orders -p 3").succeeded();
    run("topic create secret").succeeded();
    run("produce orders a b c -p 0").succeeded();
    run("produce secret a b c d e").succeeded();
    run("offsets commit shipping orders/0=1 secret/0=0").succeeded();
    run("acl add alice --operation describe --topic orders").succeeded();
    run("acl add alice --operation describe --group shipping").succeeded();
  }

  @Test
  void healthyTopicAndNodeRaiseNoAlarm() {
    run("topic create quiet -p 3").succeeded();
    eventually(() -> {
      assertThat(run("explain topic quiet").succeeded().text())
          .startsWith("ok       The topic is available");
      assertThat(runAsAlice("explain node 2").succeeded().text())
          .startsWith("ok       Node 2 is running");
    });
  }

  @Test
  void groupWithoutMembersIsExplainedWithItsLag() {
    eventually(() -> {
      Cli.Result result = run("explain group shipping -f json");
      assertThat(codes(result)).containsExactly("no-members");
      assertThat(json(result).get("summary").asText())
          .isEqualTo("The group has no members, so nothing reads its 7 unread records.");
      assertThat(result.text()).contains("{\"name\":\"lag\",\"value\":7,\"unit\":\"records\"}");
    });
  }

  @Test
  void unknownSubjectsAreNamed() {
    eventually(() -> {
      run("explain topic order").failedWith(ExitCode.NOT_FOUND, "did you mean 'orders'?");
      run("explain group shiping").failedWith(ExitCode.NOT_FOUND, "did you mean 'shipping'?");
    });
    run("explain node 9")
        .failedWith(ExitCode.USAGE, "node 9 is not in the cluster, which has nodes 1, 2 and 3");
  }

  @Test
  void principalLearnsOnlyWhatItMayDescribe() {
    eventually(() -> {
      assertThat(words(runAsAlice("explain group shipping")))
          .contains("its 2 unread records", "partitions 1");
      assertThat(words(runAsAlice("explain node 1")))
          .contains("More detail requires DESCRIBE")
          .doesNotContain("disk", "partitions");
      assertThat(words(run("explain node 1"))).contains("free disk space", "partitions led");
    });
    runAsAlice("explain topic secret")
        .failedWith(ExitCode.DENIED, "no DESCRIBE permission on topic secret");
    runAsAlice("explain topic missing")
        .failedWith(ExitCode.DENIED, "no DESCRIBE permission on topic missing");
    runAsAlice("doctor").failedWith(ExitCode.DENIED, "no DESCRIBE permission on the cluster");
    runAsAlice("explain group other")
        .failedWith(ExitCode.DENIED, "no DESCRIBE permission on group other");
  }

  @Test
  void doctorChecksEveryNode() {
    eventually(() -> {
      JsonNode nodes = json(run("doctor -f json")).get("nodes");
      assertThat(nodes).hasSize(3);
      for (JsonNode node : nodes) {
        assertThat(node.findValuesAsText("code"))
            .containsExactly(
                "fsync",
                "clock",
                "capacity",
                "open-files",
                "mappings",
                "disk",
                "peer-ports",
                "version",
                "security",
                "client-ports");
        assertThat(severities(node, "clock", "peer-ports", "version", "client-ports"))
            .containsOnly("ok");
        assertThat(severities(node, "security"))
            .as("plaintext is allowed")
            .containsExactly("warning");
      }
    });
  }

  private static List<String> severities(JsonNode report, String... codes) {
    return report.findParents("code").stream()
        .filter(check -> List.of(codes).contains(check.get("code").asText()))
        .map(check -> check.get("severity").asText())
        .toList();
  }

  @Test
  void doctorChecksAHostWithoutCreatingAnything(@TempDir Path directory) throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Path data = directory.resolve("data");
      String config =
          """
          cluster: another
          data: %s
          nodes: [{id: 1, host: 127.0.0.1, port: %d, raft-port: %d}]
          """
              .formatted(
                  data, CLUSTER.node(1).config().endpoint().clientPort(), taken.getLocalPort());
      String file = Files.writeString(directory.resolve("cluster.yaml"), config).toString();

      Cli.Result result = Cli.runExactly(new byte[0], "doctor", "--config", file, "--node", "1");

      assertThat(result.exitCode()).as(result.err()).isEqualTo(ExitCode.UNHEALTHY);
      assertThat(words(result))
          .contains(" fsync ", " disk ", "PROBLEM ports 'port' ", "of node 1 cannot be used");
      assertThat(data).doesNotExist();
      run("doctor --config " + file + " --node 1").failedWith(ExitCode.USAGE, "not both");
      run("doctor --node 1").failedWith(ExitCode.USAGE, "give both --config and --node");
    }
  }

  @Test
  void unknownLogFormatIsRejectedBeforeANodeStarts() {
    Cli.runExactly(new byte[0], "server", "--config", "none", "--log-format", "xml")
        .failedWith(ExitCode.USAGE, "--log-format: 'xml' is not one of text, json");
    Cli.runIn(Map.of("FUNES_LOG_FORMAT", "xml"), new byte[0], "server", "--config", "none")
        .failedWith(ExitCode.USAGE, "FUNES_LOG_FORMAT: 'xml' is not one of text, json");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void deadNodesAndLostQuorumAreExplained() {
    eventually(() -> runAsAlice("explain node 1").succeeded());
    CLUSTER.kill(3);
    eventually(() -> {
      assertThat(words(run("explain topic orders").succeeded()))
          .contains("Node 3 is unreachable, which leaves 3 partitions with fewer replicas");
      assertThat(words(run("explain node 3")))
          .startsWith("PROBLEM Node 3 does not respond.")
          .contains("lose it if one more fails");
    });

    CLUSTER.kill(2);
    eventually(() -> {
      for (Cli.Result topic :
          List.of(run("explain topic orders"), runAsAlice("explain topic orders"))) {
        assertThat(topic.exitCode()).as(topic.err()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(words(topic))
            .contains(
                "Partitions 0, 1 and 2 have no leader", "need 1 of nodes 2 and 3 for a quorum");
      }
      assertThat(codes(run("explain group shipping -f json"))).containsExactly("no-coordinator");
      Cli.Result doctor = run("doctor");
      assertThat(doctor.exitCode()).isEqualTo(ExitCode.UNHEALTHY);
      assertThat(words(doctor))
          .contains("PROBLEM response The node does not respond.", "Node 1 cannot reach port");
    });
  }
}
