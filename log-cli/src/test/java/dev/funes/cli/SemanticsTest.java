package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Semantics;
import dev.funes.server.testing.FunesCluster;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Filters, subjects and schemas with the legacy semantics keep them, also in copies. */
@Tag("cluster")
class SemanticsTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);
  @RegisterExtension static final FunesCluster COPY = FunesCluster.ofNodes(1);

  private static final String SHOP =
      "{'type':'record','name':'K','fields':[{'name':'shop','type':'string'}]}";
  private static final String FRAMED_KEY = "\0\0\0\0\1\ba-eu";

  private Cli cli = new Cli(CLUSTER.addresses());

  @Test
  void legacyObjectsKeepTheirSemanticsInAnExportAndAFork() {
    createObjects();
    try (Admin admin = Admin.open(ClientConfig.builder().servers(CLUSTER.addresses()).build())) {
      for (String subject : List.of("orders-key", "events-value", "blob")) {
        admin.schemas().setSemantics(subject, Semantics.LEGACY);
      }
      admin.schemas().setSemantics(3, Semantics.LEGACY);
    }
    ok("queue alter eu --filter-semantics legacy");
    ok("queue alter eu --lease 1m");
    assertLegacy();

    String exported = ok("export");
    apply(exported.replaceAll(".*semantics: legacy\n", ""));
    assertThat(ok("export")).isEqualTo(exported);

    ok("topic fork orders trial --queue eu");
    assertThat(ok("queue describe trial")).contains("filter-semantics legacy");
    assertThat(ok("consume trial -n 1 --decode -f %k")).isEqualTo(FRAMED_KEY);
    assertLaterObjectsAreCurrent();

    cli = new Cli(COPY.addresses());
    apply(exported);
    assertLegacy();

    produceFramedKey();
    Cli.Result refused = run("queue alter eu --filter-semantics current");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.err()).contains("would be skipped", "--allow-data-loss");
    apply(exported.replace(" semantics: legacy", " semantics: current"));
    assertThat(ok("queue consume eu -n 1 --decode -f %k")).isEqualTo("{\"shop\":\"a-eu\"}");
    assertThat(written("events", "{'id':7}", "%v")).startsWith("0000000002");
    assertThat(written("blobs", "'aGk='", "%v")).isEqualTo("00000000036869");
  }

  @Test
  void theRemovedCommandNamesItsReplacements() {
    for (String arguments : List.of("", " --set legacy --queue eu")) {
      run("cluster semantics" + arguments)
          .failedWith(ExitCode.USAGE, "'funes apply' or 'funes queue alter --filter-semantics'");
    }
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
    assertThat(ok("consume second -n 1 --decode -f %k"))
        .as("the copied subject is legacy")
        .isEqualTo(FRAMED_KEY);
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
