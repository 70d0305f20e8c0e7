package dev.funes.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code funes produce} reads CSV and JSON files as people save them. */
@Timeout(120)
@Tag("cluster")
class ProduceFormatsTest {
  private static final AtomicInteger TOPICS = new AtomicInteger();
  private static final String CSV = "id,zip,note\n1,007,\"a, \"\"b\"\"\nc\"\n2,,ü😀\n";
  private static final List<String> RECORDS =
      List.of(
          "1={\"id\":\"1\",\"zip\":\"007\",\"note\":\"a, \\\"b\\\"\\nc\"}",
          "2={\"id\":\"2\",\"zip\":\"\",\"note\":\"ü😀\"}");

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private final Cli cli = new Cli(CLUSTER.addresses());
  private final String topic = "t" + TOPICS.incrementAndGet();

  @TempDir Path directory;

  @BeforeEach
  void createTopic() {
    cli.run("topic", "create", topic, "-p", "1").succeeded();
  }

  static Stream<Arguments> files() {
    return Stream.of(
        Arguments.of("plain.csv", CSV.getBytes(UTF_8)),
        Arguments.of(
            "padded.csv",
            "id,zip,note,\n1,007,\"a, \"\"b\"\"\nc\",\n,,,\n2,,ü😀,\n".getBytes(UTF_8)),
        Arguments.of(
            "spaced.csv", "id, zip, note\n1, 007, \"a, \"\"b\"\"\nc\"\n2, , ü😀\n".getBytes(UTF_8)),
        Arguments.of(
            "EXCEL.CSV",
            ("\uFEFF" + CSV.replace("note\n", "note\r\n").replace("\"\n2", "\"\r\n2") + "\r\n")
                .getBytes(UTF_8)),
        Arguments.of("unicode.tsv", ("\uFEFF" + CSV.replaceAll(",(?! )", "\t")).getBytes(UTF_16LE)),
        Arguments.of(
            "array.json",
            ("[\n "
                    + RECORDS.getFirst().substring(2)
                    + ",\n "
                    + RECORDS.getLast().substring(2)
                    + "\n]")
                .getBytes(UTF_8)),
        Arguments.of(
            "pretty.json",
            RECORDS.stream()
                .map(each -> each.substring(2).replace("\",\"", "\",\r\n  \""))
                .collect(Collectors.joining("\n"))
                .getBytes(UTF_8)),
        Arguments.of(
            "lines.jsonl",
            RECORDS.stream()
                .map(each -> each.substring(2))
                .collect(Collectors.joining("\r\n\n"))
                .getBytes(UTF_8)));
  }

  @ParameterizedTest
  @MethodSource("files")
  void everyFormOfAFileGivesTheSameRecords(String name, byte[] content) throws IOException {
    Path file = Files.write(directory.resolve(name), content);

    cli.run("produce", topic, "--file", file.toString(), "--key-field", "id").succeeded();

    assertThat(stored()).isEqualTo(RECORDS);
  }

  static Stream<Arguments> faults() {
    return Stream.of(
        Arguments.of("-f=csv", "a;b\n1;2\n", "--delimiter"),
        Arguments.of("-f=csv", "# Exported: today\n# By: a\na,b\n", "must be the header"),
        Arguments.of("-f=csv", "a,a\n1,2\n", "line 1: the header has 'a' twice"),
        Arguments.of("-f=csv", "a,\n1,2\n", "column 2 of the header has no name"),
        Arguments.of("-f=csv", "a,b\n\n1,2,3\n", "line 3: the row has 3 columns"),
        Arguments.of("-f=csv", "a,b\n1,\"2\n", "line 2: a cell that starts with a quote"),
        Arguments.of("-f=csv", "a,b\nKöln,2\n", "UTF-8"),
        Arguments.of("-f=objects", "[\n{\"a\": 1,}]", "object 1: invalid JSON"),
        Arguments.of("--key-field=b", "{\"a\":1}", "'b' is missing"),
        Arguments.of("--key-field=b", "a,b", "not a JSON object"),
        Arguments.of("--key-field=b", "{\"b\":1,}", "not a JSON object"),
        Arguments.of("-p=0", "{\n  \"a\": 1\n}\n", "use -f objects"));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void aFaultIsNamedAndNothingIsWritten(String option, String input, String message) {
    cli.runWithInput(input.getBytes(ISO_8859_1), "produce", topic, option)
        .failedWith(ExitCode.USAGE, message);

    assertThat(stored()).isEmpty();
  }

  @Test
  void aFileOfPrintedRecordsNeedsAFormat() throws IOException {
    cli.run("produce", topic, "-k", "a", "1").succeeded();
    String file =
        Files.write(
                directory.resolve("dump.json"),
                cli.run("consume", topic, "-e", "-f", "json").succeeded().out())
            .toString();

    cli.run("produce", topic, "--file", file).failedWith(ExitCode.USAGE, "use -f json");
    cli.run("produce", topic, "--file", file, "-f", "json").succeeded();

    assertThat(stored()).containsExactly("a=1", "a=1");
  }

  @Test
  void objectsKeepTheirNumbersAndEachGetsAnId() {
    cli.run("topic", "alter", topic, "--deduplicate", "1h").succeeded();
    String first = "{\"a\":{\"x\":{\"b\":0},\"b\":1.50},\"n\":12345678901234567890e-2}";
    String second = "{\"a.b\":true}";

    cli.run(
            "produce",
            topic,
            "-f=objects",
            "--key-field=a.b",
            "--idempotency-key=k",
            "[" + first + "," + second + "]")
        .succeeded();

    assertThat(stored()).containsExactly("1.50=" + first, "true=" + second);
  }

  @Test
  void aSchemaGivesTheCellsTheirTypes() {
    String schema =
        "{'type':'record','name':'R','fields':[{'name':'zip','type':'string'},{'name':'n','type':['null','long'],'default':null},{'name':'ok','type':'boolean'}]}";
    cli.runWithInput(
            schema.replace('\'', '"').getBytes(UTF_8),
            "schema",
            "register",
            topic + "-value",
            "-",
            "--type=avro")
        .succeeded();

    cli.runWithInput(
            "zip;n;ok\n007;12;TRUE\n1;;false\n2;x;true".getBytes(UTF_8),
            "produce",
            topic,
            "-f=csv",
            "--delimiter=;")
        .failedWith(ExitCode.USAGE, "line 4: the value does not match");

    assertThat(stored())
        .containsExactly(
            "={\"zip\":\"007\",\"n\":12,\"ok\":true}", "={\"zip\":\"1\",\"n\":null,\"ok\":false}");
  }

  @Test
  void aSeparatorDoesNotSplitAJsonKey() {
    cli.run("produce", topic, "-K", ":", "{\"id\":4}:{\"a\":1}", "{\"b\":2}", "{x:y").succeeded();

    assertThat(stored()).containsExactly("{\"id\":4}={\"a\":1}", "={\"b\":2}", "{x=y");
  }

  private List<String> stored() {
    return cli.run("replay", topic, "--decode", "-f", "%k=%v\\n").succeeded().lines();
  }
}
