package dev.funes.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.cli.format.LineSource;
import dev.funes.cli.format.TypedBytes;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how commands parse their arguments and input files. */
@Tag("cluster")
class InputTest {
  private static final String BOM = "\uFEFF";

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  @TempDir Path directory;

  private final Cli cli = new Cli(CLUSTER.addresses());
  private final String topic = "t" + UUID.randomUUID();

  @BeforeEach
  void createTopic() {
    cli.run("topic", "create", topic, "--partitions", "1").succeeded();
  }

  private Cli.Result produce(byte[] input, String... options) {
    return cli.runWithInput(
        input,
        Stream.concat(Stream.of("produce", topic), Stream.of(options)).toArray(String[]::new));
  }

  private Cli.Result produce(String input, String... options) {
    return produce(input.getBytes(UTF_8), options);
  }

  private Cli.Result stored(String format) {
    return cli.run("consume", topic, "-e", "-f", format).succeeded();
  }

  @Test
  void anAtSignDoesNotNameAFileOfArguments() throws IOException {
    String value = "@" + Files.writeString(directory.resolve("alice"), "two words");

    produce("", value, "@@twice").succeeded();

    assertThat(stored("%v\\n").lines()).containsExactly(value, "@@twice");
  }

  @Test
  void namesAndFiltersMustBeUtf8() {
    String latin1 = TypedBytes.decode("Müller".getBytes(ISO_8859_1));
    String message = "M\\xFCller' is not valid UTF-8";

    produce("v", "-H", latin1 + "=1").failedWith(ExitCode.USAGE, message);
    cli.run("consume", topic, "-e", "--filter", latin1).failedWith(ExitCode.USAGE, message);
    cli.run("offsets", "show", latin1).failedWith(ExitCode.USAGE, message);
    assertThat(stored("raw").out()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void jsonReadsAlikeInEveryUnicodeEncoding(Charset charset) {
    String offset = "{\"topic\":\"%s\",\"partition\":0,\"offset\":2}\r\n".formatted(topic);

    produce((BOM + "{\"key\":\"ü\"}\r\n").getBytes(charset), "-f", "json").succeeded();
    produce("{\"key\":\"ö\"}".getBytes(charset), "-f", "json").succeeded();
    cli.runWithInput((BOM + offset).getBytes(charset), "offsets", "import", topic, "--yes")
        .succeeded();

    assertThat(stored("%k:%v\\n").text()).isEqualTo("ü:\nö:\n");
    assertThat(cli.run("offsets", "export", topic).text()).contains("\"offset\":2");
  }

  @Test
  void aRequestIsReadLikeAFile() throws Exception {
    FutureTask<Cli.Result> replier =
        new FutureTask<>(() -> cli.run("reply", topic, "--exec", "cat", "-n", "3"));
    Thread.ofPlatform().daemon().start(replier);
    byte[] input = (BOM + "ä\r\nb\r\n").getBytes(UTF_8);

    Cli.Result kept = cli.runWithInput(input, "request", topic).succeeded();
    assertThat(kept.text()).isEqualTo("ä\r\nb\r\n");
    assertThat(kept.err()).isEmpty();
    assertThat(cli.runWithInput(input, "request", topic, "--crlf").text()).isEqualTo("ä\nb\n");
    assertThat(cli.runWithInput(input, "request", topic, "--raw", "-f", "raw").out())
        .isEqualTo(input);
    cli.runWithInput((BOM + "ä").getBytes(UTF_16LE), "request", topic)
        .failedWith(ExitCode.USAGE, "not UTF-8 text");
    replier.get().succeeded();
  }

  @Test
  void windowsLineEndsGiveTheSameRecords() {
    assertThat(produce("a\nb\r\nc\r\n").succeeded().err()).isEmpty();
    assertThat(produce("d\r\n\r\ne\rf\r\n", "--crlf").succeeded().err()).isEmpty();
    produce("g\rh\r").failedWith(ExitCode.USAGE, "no line feed");
    produce("i\r\n", "--raw").succeeded();

    assertThat(stored("%v|").text()).isEqualTo("a|b|c|d||e\rf|i\r|");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--raw", "--whole"})
  void everyByteIsKeptOnRequest(String option) {
    byte[] input = "\u00ff\u00fea\0\r\n\0\n".getBytes(ISO_8859_1);

    assertThat(produce(input, option).succeeded().err()).isEmpty();

    assertThat(stored(option.equals("--raw") ? "%v\\n" : "raw").out()).isEqualTo(input);
  }

  @Test
  void linesWithAByteOrderMarkReadLikeTheCleanOnes() {
    String lines = "Müller:grüß 😀\n".repeat(3_000);

    assertThat(produce((BOM + lines).getBytes(UTF_8), "-K", ":").succeeded().err()).isEmpty();
    produce(BOM.getBytes(UTF_8)).succeeded();

    assertThat(stored("%k:%v\\n").text()).isEqualTo(lines);
  }

  @Test
  void linesInUtf16AreRejected() {
    for (String text : List.of(BOM + "a\nb\n", "key:value\n")) {
      for (Charset charset : List.of(UTF_16LE, UTF_16BE)) {
        produce(text.getBytes(charset))
            .failedWith(ExitCode.USAGE, "line 1: the input is not UTF-8 text");
      }
    }

    assertThat(stored("raw").out()).isEmpty();
  }

  @Test
  void linesInAnotherEncodingNeedRaw() {
    byte[] input = "Köln\nMüller\n".getBytes(ISO_8859_1);

    produce(input).failedWith(ExitCode.USAGE, "line 1: the input is not UTF-8 text");
    produce(input, "--raw").succeeded();

    assertThat(stored("%v\\n").out()).isEqualTo(input);
  }

  @Test
  void aWholeFileIsOneRecord() throws IOException {
    Path file = Files.writeString(directory.resolve("letter"), "one\ntwo\n");

    produce("", "--whole", "--file", file.toString(), "-k", "letter").succeeded();
    produce("", "--whole").succeeded();
    produce(new byte[LineSource.LINE_BYTES_MAX + 1], "--whole")
        .failedWith(ExitCode.USAGE, "exceeds the limit of 34603008 bytes; 0 records were written");

    assertThat(stored("%k=%v|").text()).isEqualTo("letter=one\ntwo\n|=|");
  }

  @Test
  void aKeyInTheInputWinsOverTheKeyOption() {
    produce("own:1\n2\n:3\n", "-K", ":", "-k", "fixed").succeeded();
    produce("{\"value\":\"4\"}", "-f", "json", "-k", "fixed", "--atomic").succeeded();

    assertThat(stored("%k=%v|").text()).isEqualTo("own=1|fixed=2|=3|fixed=4|");
  }

  @Test
  void emptyValuesBecomeTombstonesOnlyOnRequest() {
    produce("a:\n:1\n", "-K", ":", "-Z").succeeded();
    produce("", "-k", "b", "-Z", "").succeeded();
    produce("c:\n", "-K", ":").succeeded();

    assertThat(stored("json").text())
        .containsSubsequence(
            "\"key\":\"a\",\"value\":null",
            "\"key\":null,\"value\":\"1\"",
            "\"key\":\"b\",\"value\":null",
            "\"key\":\"c\",\"value\":\"\"");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "hello | invalid JSON: text must be in double quotes",
        "{'value':1} | invalid JSON: expected a field name in double quotes",
        "{\"value\":\"a\" | invalid JSON: unexpected end of input",
        "{\"value\":\"a\"] | invalid JSON: a closing bracket does not match",
        "{\"value\":\"a\" \"key\":\"b\"} | invalid JSON: expected a comma or a closing bracket",
        "{\"value\":\"C:\\dir\"} | invalid JSON: a string has an invalid escape; write a backslash as \\\\",
        "{\"value\":\"grüß\"} | invalid JSON: a character is misplaced or the input is not UTF-8",
        "{\"timestamp\":NaN} | invalid JSON: NaN and Infinity are not JSON numbers",
        "// note | invalid JSON: comments are not allowed",
        "{\"value_base64\":\"a=b\"} | \"value_base64\" must be base64",
        "{\"value\":\"\\ud83d\"} | \"value\" has the unpaired surrogate U+D83D, which cannot be encoded as UTF-8",
      })
  void aBadLineIsExplainedWithTheCountOfWrittenRecords(String line, String problem) {
    Cli.Result result = produce(("{}\n{}\n" + line + "\n").getBytes(ISO_8859_1), "-f", "json");

    result.failedWith(ExitCode.USAGE, "funes: line 3: " + problem + "; 2 records were written\n");
    assertThat(stored("%o|").text()).isEqualTo("0|1|");
  }

  @Test
  void limitsAndDirectoriesAreNamed() {
    produce("{\"topic\":" + "[".repeat(2_000), "-f", "json")
        .failedWith(ExitCode.USAGE, "line 1: the JSON exceeds a limit");
    cli.runWithInput(
            "{\"offset\":1,\"offset\":2}".getBytes(UTF_8), "offsets", "import", "--yes", "g")
        .failedWith(ExitCode.USAGE, "the field 'offset' appears twice");
    produce("", "--file", directory.toString()).failedWith(ExitCode.USAGE, "is a directory");
    produce("", "--raw", "--crlf").failedWith(ExitCode.USAGE, "mutually exclusive");
  }
}
