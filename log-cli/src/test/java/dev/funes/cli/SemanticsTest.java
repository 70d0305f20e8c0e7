package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.common.ExitCode;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.UpgradeClusterRequest;
import dev.funes.server.dev.DevCluster;
import dev.funes.server.dev.DevOptions;
import dev.funes.server.testing.FunesCluster;
import dev.funes.testing.FreePorts;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Filters, subjects and schemas keep the meaning that they had when they were stored. */
@Tag("cluster")
class SemanticsTest {
  @RegisterExtension static final FunesCluster FRESH = FunesCluster.ofNodes(1);

  private static final String SHOP =
      "{'type':'record','name':'K','fields':[{'name':'shop','type':'string'}]}";
  private static final String FRAMED_KEY = "\0\0\0\0\1\ba-eu";

  @TempDir Path data;
  private DevCluster cluster;
  private Cli cli;

  @AfterEach
  void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void objectsOfLevel9StayLegacyThroughAnUpgradeACrashAndAnExport() throws IOException {
    startAt(9, 9);
    createObjects();
    assertLegacy();
    run("cluster semantics --set current --subject orders-key")
        .failedWith(ExitCode.USAGE, "level 13");
    assertThatThrownBy(() -> raiseTo(12)).hasMessageContaining("raise the level to 13");
    assertThat(ok("cluster upgrade --dry-run")).containsPattern("queue +eu +legacy");

    ok("cluster upgrade --yes");
    ok("queue alter eu --lease 1m");
    cluster.kill(1);
    cluster.start(1);
    assertThat(cluster.awaitReady(60_000)).isTrue();
    assertLegacy();
    assertThat(run("doctor").text()).doesNotContain("semantics");

    String exported = ok("export");
    apply(exported.replaceAll(".*semantics: legacy\n", ""));
    assertThat(ok("export")).isEqualTo(exported);

    ok("topic fork orders trial --queue eu");
    assertThat(ok("queue describe trial")).contains("filter-semantics legacy");
    assertThat(ok("consume trial -n 1 --decode -f %k")).isEqualTo(FRAMED_KEY);
    assertLaterObjectsAreCurrent();

    cli = new Cli(FRESH.addresses());
    apply(exported);
    assertLegacy();
  }

  @Test
  void objectsThatMayBeOlderThanLevel10AreNamedUntilSomebodyChooses() throws IOException {
    startAt(9, 12);
    createObjects();
    ok("queue create unaffected --topic orders --filter key!=null&&json.id==1");
    run("schema register blobs-key - --type protobuf", "syntax='proto3'; message Later {}")
        .succeeded();
    assertThat(run("doctor -f json").text())
        .contains(": queue eu, subject events-value, subject orders-key, schema 3.");
    assertThat(ok("cluster upgrade --dry-run"))
        .containsPattern("schema +3 +current \\(undecided")
        .doesNotContain("blobs-key");
    run("cluster semantics --set legacy --queue eu").failedWith(ExitCode.USAGE, "level 13");

    ok("cluster upgrade --yes");
    assertThat(written("blobs", "'aGk='", "%v")).isEqualTo("00000000036869");
    assertThat(written("events", "{'id':7}", "%v")).startsWith("0000000002");
    run("cluster semantics --set legacy --schema 3 --queue typo")
        .failedWith(ExitCode.NOT_FOUND, "queue typo");
    assertThat(ok("cluster semantics --set current --subject orders-key"))
        .containsPattern("orders-key +current\n")
        .doesNotContain("legacy");

    produceFramedKey();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> ok("queue describe eu").contains("1 filtered"));
    assertThat(
            run("cluster semantics --set legacy --undecided --subject orders-key")
                .succeeded()
                .err())
        .contains("queue eu has skipped 1 record", "funes queue rewind");
    assertThat(run("cluster semantics --set legacy --queue eu").succeeded().err())
        .doesNotContain("skipped");
    ok("queue rewind eu --to start --yes");
    assertThat(ok("queue consume eu -n 1 -f %k")).isEqualTo(FRAMED_KEY);
    assertThat(run("doctor").text()).doesNotContain("semantics");
    assertThat(ok("consume blobs -e --decode -f %v"))
        .as("written without a length")
        .isEqualTo("\"aGk=\"");
    assertLegacy();

    produceFramedKey();
    Cli.Result refused = run("cluster semantics --set current --queue eu");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains("would be skipped", "--allow-data-loss");
    ok("cluster semantics --set current --subject orders-key");
    assertThat(ok("queue consume eu -n 1 --decode -f %k")).isEqualTo("{\"shop\":\"a-eu\"}");
  }

  @Test
  void aClusterThatWasCreatedAtLevel12HasNothingToDecide() throws IOException {
    startAt(12, 12);
    createObjects();
    assertThat(ok("cluster semantics"))
        .contains("orders-key")
        .doesNotContain("undecided", "legacy");
  }

  private void createObjects() {
    run("schema register orders-key - --type avro", SHOP).succeeded();
    run("schema register events-value - --type json", "{'required':['id']}").succeeded();
    run("schema register blob - --type avro", "'bytes'").succeeded();
    ok("topic create orders -p 1");
    ok("topic create events -p 1");
    ok("topic create blobs -p 1 --schema blob");
    ok("queue create eu --topic orders --filter key.endsWith('-eu')");
  }

  private void assertLegacy() {
    produceFramedKey();
    assertThat(ok("queue peek eu")).contains("a-eu");
    assertThat(ok("queue consume eu -n 1 --decode -f %k")).isEqualTo(FRAMED_KEY);
    assertThat(ok("replay orders --filter key.endsWith('-eu') -f %k")).startsWith(FRAMED_KEY);
    assertThat(ok("replay orders --filter key_json.shop=='a-eu' -f %k")).startsWith(FRAMED_KEY);
    assertThat(written("orders", "-k a v", "%k")).isEqualTo("61");
    assertThat(written("events", "{}", "%v")).isEqualTo("7b7d");
    assertThat(written("blobs", "'aGk='", "%v")).isEqualTo("0000000003046869");
    assertThat(ok("consume blobs -e --decode").lines()).containsOnly("\"aGk=\"");
  }

  private void assertLaterObjectsAreCurrent() {
    run("schema register later-value - --type avro", "'bytes'").succeeded();
    ok("topic create later -p 1");
    assertThat(written("later", "'aGk='", "%v")).isEqualTo("00000000046869");

    ok("queue alter eu --filter key.contains('shop') --allow-data-loss");
    ok("queue create young --topic orders --filter key.contains('shop')");
    produceFramedKey();
    ok("topic fork orders second --queue young");
    for (String queue : List.of("eu", "young", "second")) {
      assertThat(ok("queue consume " + queue + " -n 1 -f %k")).as(queue).isEqualTo(FRAMED_KEY);
    }
  }

  private void produceFramedKey() {
    run("produce orders -K = --no-encode", FRAMED_KEY + "=v\n").succeeded();
  }

  /** Produces one record, and returns a part of it in hexadecimal. */
  private String written(String topic, String arguments, String part) {
    ok("produce " + topic + " " + arguments);
    return HexFormat.of()
        .formatHex(run("consume " + topic + " -e -o -1 -f " + part).succeeded().out());
  }

  /** Starts a node on an empty directory like that of an earlier build. */
  private void startAt(int initialLevel, int level) throws IOException {
    List<Integer> ports = FreePorts.pick(2);
    var placement =
        Placement.of(
            "test",
            List.of(new NodeEndpoint(new NodeId(1), "127.0.0.1", ports.get(0), ports.get(1))));
    Files.writeString(
        Files.createDirectories(data.resolve("node-1")).resolve("node.json"),
        """
        {"format": 2, "cluster": "test", "node": 1, "nodes": [1], "replicationFactor": 1, "raftGroups": %d,
         "dataId": "%s", "joined": false, "started": false, "initialFeatureLevel": %d}
        """
            .formatted(placement.dataRaftGroupCount(), UUID.randomUUID(), initialLevel));
    cluster = DevCluster.start(placement, data, new DevOptions());
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> cluster.node(1).replica().view().featureLevel() == initialLevel);
    cli = new Cli(cluster.addresses().getFirst());
    raiseTo(level);
  }

  private void raiseTo(int level) {
    var channel = Grpc.newChannelBuilder(cli.server(), InsecureChannelCredentials.create()).build();
    try {
      var _ =
          ClusterServiceGrpc.newBlockingStub(channel)
              .upgradeCluster(UpgradeClusterRequest.newBuilder().setFeatureLevel(level).build());
    } finally {
      channel.shutdownNow();
    }
  }

  private void apply(String file) {
    cli.runWithInput(file.getBytes(UTF_8), "apply", "-", "--yes").succeeded();
  }

  private String ok(String command) {
    return run(command).succeeded().text();
  }

  private Cli.Result run(String command) {
    return run(command, "");
  }

  /** A single quote stands for a double quote. */
  private Cli.Result run(String command, String input) {
    return cli.runWithInput(
        input.replace('\'', '"').getBytes(UTF_8), command.replace('\'', '"').split(" "));
  }
}
