package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.ClientConfig;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.RecordPosition;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code funes schema}, topics with a schema, and {@link SchemaAdmin} against a node. */
@Tag("cluster")
class SchemaCommandsTest {
  private static final String AVRO =
      json("{'type':'record','name':'Order','fields':[{'name':'id','type':'int'}]}");
  private static final String JSON_SCHEMA = json("{'properties':{'id':{'type':'integer'}}}");

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private final Cli cli = new Cli(CLUSTER.addresses());
  private String name = "";
  @TempDir Path directory;

  @BeforeEach
  void chooseName(TestInfo test) {
    name = test.getTestMethod().orElseThrow().getName();
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  /** In the command, NAME stands for the test's name and a single quote for a double quote. */
  private Cli.Result run(String command, String input) {
    return cli.runWithInput(
        json(input).getBytes(UTF_8), json(command).replace("NAME", name).split(" "));
  }

  private Cli.Result run(String command) {
    return run(command, "");
  }

  private void createTopic(String file, String schema) throws IOException {
    Path path = Files.writeString(directory.resolve(file), schema);
    cli.run("schema", "register", name, path.toString()).succeeded();
    run("topic create NAME --schema NAME").succeeded();
  }

  @Test
  void managesVersions() {
    String register = "schema register NAME - --type avro";
    String breaking = AVRO.replace("int", "string");
    assertThat(run(register, "\uFEFF" + AVRO + "\r\n").succeeded().text()).contains("version 1 ");
    assertThat(run(register, AVRO).text()).startsWith("found existing version 1 ");
    Cli.Result check = run("schema check NAME - --type avro", breaking);
    assertThat(check.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(check.text()).startsWith("incompatible").contains("field id");
    run(register, breaking).failedWith(ExitCode.FAILED, "field id");

    assertThat(run("schema compatibility NAME --set none").lines()).containsExactly("none");
    run("schema check NAME - --type avro --against 1", breaking).succeeded();
    assertThat(run(register + " -f json", breaking).text()).contains(json("'version':2"));
    assertThat(run("schema get NAME").lines()).containsExactly(breaking);
    assertThat(run("schema get NAME 1").text()).contains(AVRO);
    assertThat(run("schema list").text()).containsPattern(name + " +avro +2 +\\d+ +none +-");
    assertThat(run("schema compatibility NAME --reset").lines()).containsExactly("backward");

    run("schema delete NAME 1 --permanent -y").failedWith(ExitCode.FAILED, "soft");
    run("schema delete NAME 1 -y").succeeded();
    run("schema get NAME 1").failedWith(ExitCode.NOT_FOUND, "version 1");
    assertThat(run("schema list NAME --deleted").text()).contains("1 (deleted)");
    assertThat(run("schema delete NAME -y").text()).startsWith("soft-deleted version 2 ");
    run("schema list NAME").failedWith(ExitCode.NOT_FOUND, name);
  }

  @Test
  void importsASchemaWithItsId() {
    String register = "schema register NAME - --type avro --id 100 --as-version 4";
    run(register, "'long'").failedWith(ExitCode.USAGE, "needs IMPORT");
    assertThat(run("schema mode NAME --set import").lines()).containsExactly("import");
    assertThat(run(register, "'long'").text()).contains("version 4 ", "id 100");
    run("schema mode NAME --set readonly").succeeded();
    assertThat(run("schema mode NAME -f json").text()).contains(json("'mode':'readonly'"));
    run("schema mode NAME --set import").failedWith(ExitCode.USAGE, "force");
    run("schema mode NAME --set import --force").succeeded();
    assertThat(run("schema mode NAME --reset").lines()).containsExactly("readwrite");
  }

  @Test
  void unframedValuesKeepTheirTypeWhenAnotherMessageComesFirst() {
    String register = "schema register NAME - --type protobuf";
    String first = "message M { optional int32 id = 1; }";
    String second = "message N { optional bool flag = 1; } " + first;
    run(register, first).succeeded();
    run("topic create NAME --schema NAME --schema-mode plain").succeeded();
    run("produce NAME {'id':7}").succeeded();
    run(register, second).succeeded();
    run(register, "message O {} " + second).succeeded();
    run("schema delete NAME 1 -y").succeeded();
    run("produce NAME {'id':8}").succeeded();

    assertThat(run("consume NAME -e --decode").text()).contains(json("{'id':7}"), json("{'id':8}"));
  }

  @Test
  void rejectsBadArguments() {
    run("schema register s order.txt").failedWith(ExitCode.USAGE, "add --type");
    run("schema register s - --type yaml").failedWith(ExitCode.USAGE, "avro, protobuf, json, xsd");
    run("schema register s a.avsc -r money").failedWith(ExitCode.USAGE, "NAME=SUBJECT");
    run("schema register s - --type avro", " ".repeat(9 << 20)).failedWith(ExitCode.USAGE, "1 MiB");
    run("schema register s - --type json", AVRO)
        .failedWith(ExitCode.FAILED, "invalid json schema: ");
    run("schema delete s 0 -y").failedWith(ExitCode.USAGE, "not a version");
    run("topic create t --schema-mode plain").failedWith(ExitCode.USAGE, "requires --schema");
    run("topic alter t --schema s --no-schema").failedWith(ExitCode.USAGE, "cannot be combined");
    run("replay t --decode --into u").failedWith(ExitCode.USAGE, "--decode");
  }

  @Test
  void encodesAndDecodesAvro() throws IOException {
    createTopic("order.avsc", AVRO);
    run("queue create NAME --topic NAME").succeeded();
    run("produce NAME", "\uFEFF{'id':1}\r\n\r\n{'id':2}\r\n{'id':'x'}\r\n{'id':4}\r\n")
        .failedWith(ExitCode.USAGE, "line 4: ");

    assertThat(run("consume NAME -n 1 -f raw").out()).hasSize(6).startsWith(0).endsWith(2);
    List<String> both = List.of(json("{'id':1}"), json("{'id':2}"));
    assertThat(run("consume NAME -e --decode").lines()).isEqualTo(both);
    assertThat(run("replay NAME --decode").lines()).isEqualTo(both);
    assertThat(run("replay NAME --decode --until json.id==1").lines()).containsExactly(both.get(0));
    assertThat(run("replay NAME --decode --exec cat").text()).isEqualTo(String.join("", both));
    assertThat(run("queue peek NAME --decode").text()).contains(both);
    assertThat(run("queue consume NAME -n 1 --decode").lines()).containsExactly(both.get(0));
    assertThat(run("queue consume NAME -n 1 --decode --exec cat").text()).isEqualTo(both.get(1));

    run("produce NAME -f json", run("consume NAME -e -f json").text()).succeeded();
    assertThat(run("consume NAME -e -o 2 --decode").lines()).isEqualTo(both);

    run("queue alter NAME --max-deliveries 1").succeeded();
    run("queue consume NAME -n 1 --exec false");
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () -> assertThat(run("queue dead-letters NAME --decode").text()).contains(both.get(0)));
    assertThat(run("queue dead-letters NAME --decode -f json").text()).contains("{\\\"id\\\":1}");
    assertThat(run("queue dead-letters NAME").succeeded().text()).doesNotContain(both.get(0));
  }

  @Test
  void encodesProtobufWithReferences() {
    run(
            "schema register NAME-money - --type protobuf",
            "syntax = 'proto3'; message Money { int32 cents = 1; }")
        .succeeded();
    run(
            "schema register NAME - --type protobuf -r money.proto=NAME-money@1",
            "syntax = 'proto3'; import 'money.proto'; message A {} message B { Money total = 1; }")
        .succeeded();
    run("topic create NAME --schema NAME").succeeded();
    run("produce NAME --message B {'total':{'cents':5}}").succeeded();
    assertThat(run("consume NAME -e --decode").lines())
        .containsExactly(json("{'total':{'cents':5}}"));
    assertThat(run("schema get NAME -f json").text()).contains(json("'name':'money.proto'"));
  }

  @Test
  void altersTheSchemaOfTopics() throws IOException {
    createTopic("order.json", JSON_SCHEMA);
    assertThat(run("topic describe NAME").text()).contains("schema " + name + " (plain)");
    run("produce NAME --no-encode --atomic {} {'id':'x'}").failedWith(ExitCode.FAILED, "value 2: ");
    assertThat(run("topic alter NAME --schema-mode framed -f json").text())
        .contains(json("'schema':{'subject':'" + name + "','mode':'framed'}"));
    assertThat(run("topic alter NAME --no-schema").succeeded().text()).doesNotContain("schema ");
    run("produce NAME anything").succeeded();

    Cli.Result read = run("consume NAME -e --decode").succeeded();
    assertThat(read.lines()).containsExactly("anything");
    assertThat(read.err()).isEmpty();
  }

  @Test
  void namesTheLineThatTheLeaderRejects() throws IOException {
    createTopic("order.json", JSON_SCHEMA);
    String input = "{}\n{}\n{'id':'x'}\n{}\n";
    run("produce NAME --no-encode --transaction", input).failedWith(ExitCode.FAILED, "line 3: ");
    run("produce NAME --no-encode", input).failedWith(ExitCode.FAILED, "line 3: ");
  }

  @Test
  void producerContinuesAfterRejectedBatches() throws IOException {
    createTopic("order.json", JSON_SCHEMA);
    List<String> acknowledged = new ArrayList<>();
    try (Producer producer =
        Producer.open(ClientConfig.builder().servers(CLUSTER.addresses()).build())) {
      List<CompletableFuture<RecordPosition>> sent = new ArrayList<>();
      List<String> values = new ArrayList<>();
      for (int i = 0; i <= 40; i++) {
        // The padding spreads the records over several batches that are in flight together.
        values.add(json(i % 10 == 5 ? "{'id':'x'}" : "{'id':" + i + "}"));
        sent.add(
            producer.send(
                ProducerRecord.of(
                    name, null, (values.get(i) + " ".repeat(100_000)).getBytes(UTF_8))));
        if (i == 39) {
          producer.flush();
        }
      }
      producer.flush();
      for (int i = 0; i < sent.size(); i++) {
        if (sent.get(i).handle((_, failure) -> failure).join() instanceof FunesException e) {
          assertThat(e.code()).isEqualTo(ErrorCode.INVALID_RECORD);
          assertThat(!e.field().equals("value") || i % 10 == 5).isTrue();
        } else {
          acknowledged.add(values.get(i));
        }
      }
    }
    assertThat(acknowledged).doesNotContain(json("{'id':'x'}")).endsWith(json("{'id':40}"));
    assertThat(run("consume NAME -e").lines().stream().map(String::strip)).isEqualTo(acknowledged);
  }
}
