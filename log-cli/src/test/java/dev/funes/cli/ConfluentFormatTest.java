package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.server.testing.FunesCluster;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Topics that have no schema of their own, but the subjects TOPIC-key and TOPIC-value. */
@Tag("cluster")
class ConfluentFormatTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private static final String AVRO =
      "{'type':'record','name':'R','fields':[{'name':'id','type':'int'}]}";
  private static final AtomicInteger TOPICS = new AtomicInteger();

  private final Cli cli = new Cli(CLUSTER.addresses());
  private final String topic = "t" + TOPICS.incrementAndGet();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "avro|" + AVRO + "|02",
        "protobuf|syntax = 'proto3'; message R { int32 id = 1; }|000801",
        "json|{'properties':{'id':{'type':'integer'}}}|7b226964223a317d"
      })
  void everyCommandReadsWhatProduceEncodes(String type, String schema, String payload) {
    create(type, schema, schema);
    run("queue create NAME --topic NAME --filter key_json.id==2&&json.id==20").succeeded();
    run("produce NAME -K =", "{'id':1}={'id':1}\n\n{'id':2}={'id':20}\n").succeeded();
    run("produce NAME -K = -Z", "{'id':1}=\n").succeeded();

    assertThat(List.of(firstPayload("%k"), firstPayload("%v"))).containsOnly(payload);
    assertThat(decoded("consume NAME -e"))
        .containsExactly("{'id':1}={'id':1}", "{'id':2}={'id':20}", "{'id':1}=");
    for (String command :
        List.of(
            "consume NAME -e --filter json.id==20",
            "replay NAME --filter key_json.id==2",
            "replay NAME --filter search_text.contains(':20}')",
            "replay NAME --filter search_text.contains(':2}')",
            "consume NAME -e --key {'id':\t2}")) {
      assertThat(decoded(command)).as(command).containsExactly("{'id':2}={'id':20}");
    }
    assertThat(run("replay NAME -f %o --until json.id==20&&key_json.id==2").text()).isEqualTo("01");
    assertThat(run("trace NAME --key {'id':\t2}").text())
        .containsOnlyOnce("key: ")
        .contains("key: {\"id\":2}", "value: {\"id\":20}");
    assertThat(run("queue peek NAME --decode").text()).contains("{\"id\":2}", "{\"id\":20}");
    assertThat(decoded("queue consume NAME -n 1")).containsExactly("{'id':2}={'id':20}");
    run("produce NAME -k {'id':'x'} {'id':1}").failedWith(ExitCode.USAGE, "the key does not match");
    run("produce NAME {'id':").failedWith(ExitCode.USAGE, "--no-encode");
    assertThat(decoded("replay NAME")).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "long|42|54|42",
        "string|42|043432|42",
        "string|'ab'|046162|ab",
        "string|a'b|06612262|a'b",
        "string|''|00|''",
        "bytes|YWI=|6162|YWI="
      })
  void aPrimitiveKeyIsTypedAsItIsShown(String type, String typed, String payload, String shown) {
    create("avro", "'" + type + "'", AVRO);
    run("produce NAME -k " + typed + " {'id':1}").succeeded();

    assertThat(firstPayload("%k")).isEqualTo(payload);
    assertThat(decoded("replay NAME --key " + typed)).containsExactly(shown + "={'id':1}");
    assertThat(run("trace NAME --key " + typed).text().replace('"', '\''))
        .contains("key: " + shown);
  }

  @Test
  void whatIsNotEncodedIsRejectedUnlessAskedFor() {
    create("avro", "'string'", AVRO);

    for (String line : List.of("k=[INFO] text\n", "k={\1\n", "k=\n")) {
      run("produce NAME -K =", line)
          .failedWith(ExitCode.USAGE, "--no-encode); 0 records were written");
    }
    run("produce NAME -K = --raw", "k={}\n").succeeded();
    run("produce NAME -K = --no-encode", "k={}\n").succeeded();
    assertThat(run("replay NAME -f %k=%v\\n").text()).isEqualTo("k={}\nk={}\n");
    run("replay NAME --decode").failedWith(ExitCode.FAILED, "--lenient");

    run("produce NAME -k k --no-encode-key {'id':1}").succeeded();
    assertThat(run("consume NAME -e --tail 1 -f %k=%v").text()).startsWith("k=\0");
  }

  @Test
  void aCopyThroughJsonKeepsTheBytes() {
    create("avro", "'string'", AVRO);
    run("queue create NAME --topic NAME").succeeded();
    run("produce NAME -K = -Z", "a={'id':1}\na=\n").succeeded();
    assertCopies("consume NAME -e", 2);
    for (String command :
        List.of(
            "consume -n 2", "replay --filter offset<2", "queue peek -n 2", "queue consume -n 2")) {
      assertCopies(command + " NAME --decode", 2);
    }

    run("produce NAME -K = --no-encode", "c={'id':1}\n").succeeded();
    String unencoded = run("consume NAME -e --tail 1 -f json").text();
    run("produce NAME -f json", unencoded)
        .failedWith(ExitCode.USAGE, "is a copy that is not encoded");
    run("produce NAME -f json --no-encode", unencoded).succeeded();
    assertThat(run("consume NAME -e --tail 2 -f %k").text()).isEqualTo("cc");
  }

  private void assertCopies(String command, int count) {
    run("produce NAME -f json", run(command + " -f json").succeeded().text()).succeeded();
    assertThat(run("consume NAME -e -f %k=%v; --tail " + count).succeeded().out())
        .as(command)
        .isEqualTo(run("consume NAME -f %k=%v; -n " + count).out());
  }

  @Test
  void aBinaryLongIsNotTakenForTheFrameOfAnUnrelatedSchema() {
    create("avro", "'int'", "'string'");
    run("produce NAME 'ab'").succeeded();
    byte[] key = run("replay NAME -f raw").out();
    run(
            "produce NAME -f json",
            "{'key_base64':'%s','value':null}".formatted(Base64.getEncoder().encodeToString(key)))
        .succeeded();

    run("replay NAME --from 1 --decode").failedWith(ExitCode.FAILED, "cannot decode offset 1");
    assertThat(run("replay NAME --from 1 --decode --lenient -f %k").out())
        .hasSize(Long.BYTES)
        .isEqualTo(key);
  }

  @Test
  void aKeyThatExpandsBeyondTheLimitStaysUnchanged() {
    create(
        "avro",
        "{'type':'array','items':{'type':'record','name':'E','fields':[{'name':'%s','type':'null','default':null}]}}"
            .formatted("n".repeat(400)),
        AVRO);
    run("produce NAME -k [" + "{},".repeat(999) + "{}] {'id':1}").succeeded();

    assertThat(run("replay NAME --decode --lenient -f %k --filter size(key)<9").out()).hasSize(8);
  }

  private void create(String type, String key, String value) {
    run("schema register NAME-key - --type " + type, key).succeeded();
    run("schema register NAME-value - --type " + type, value).succeeded();
    run("topic create NAME").succeeded();
  }

  private String firstPayload(String format) {
    byte[] framed = run("consume NAME -n 1 -f " + format).out();
    assertThat(framed).startsWith(0, 0, 0, 0);
    return HexFormat.of().formatHex(framed, 5, framed.length);
  }

  private List<String> decoded(String command) {
    return run(command + " --decode -f %k=%v\\n")
        .succeeded()
        .text()
        .replace('"', '\'')
        .lines()
        .toList();
  }

  private Cli.Result run(String command) {
    return run(command, "");
  }

  /** NAME stands for the topic, and a single quote for a double quote. */
  private Cli.Result run(String command, String input) {
    return cli.runWithInput(
        input.replace('\'', '"').getBytes(UTF_8),
        command.replace('\'', '"').replace("NAME", topic).split(" "));
  }
}
