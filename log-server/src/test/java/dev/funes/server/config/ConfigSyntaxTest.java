package dev.funes.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.server.NodeConfig;
import dev.funes.server.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A file as people write it gives the same result as a clean one, or names the line and cause. */
class ConfigSyntaxTest {
  private static final String CLEAN =
      """
      cluster: demo
      data: /var/lib/funes/{id}
      checkpoint-bytes: 67108864
      checkpoint-millis: 5400000
      nodes:
        - {id: 1, host: a, port: 7070, raft-port: 7080, zone: rack-a}
        - id: 2
          host: b
          port: 7070
          raft-port: 7080
          zone: rack-a
      limits:
        partitions-max: 1000000
      """;

  @TempDir Path directory;

  @Test
  void resolvesAnAliasToItsValue() throws IOException {
    String text =
        CLEAN.replace("zone: rack-a}", "zone: &z rack-a}").replace("zone: rack-a\n", "zone: *z\n");

    assertThat(load(text).placement().nodes())
        .extracting(NodeEndpoint::zone)
        .containsExactly("rack-a", "rack-a");
  }

  @Test
  void ownKeysOverrideMergedOnesAndEarlierMergesOverrideLaterOnes() throws IOException {
    String text =
        """
        x-ports: &ports {port: 7070, raft-port: 7080}
        x-other: &other {port: 1, zone: rack-a}
        """
            + CLEAN.replaceFirst(
                "(?s)nodes:.*limits:",
                """
                nodes:
                  - &first {id: 1, host: a, <<: [*ports, *other]}
                  - id: 2
                    <<: *first
                    host: b
                limits:\
                """);

    assertThat(load(text)).isEqualTo(load(CLEAN));
  }

  @Test
  void limitsExpansionAndNesting() {
    StringBuilder text = new StringBuilder("x-0: &a0 [x, x]\n");
    for (int i = 1; i < 40; i++) {
      text.append("x-%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
    }
    assertRejected(text + CLEAN, "more than 10000 keys and values");
    assertRejected("x-a: " + "[".repeat(100), ":1: values are nested more than 20 levels");
  }

  @ParameterizedTest
  @ValueSource(strings = {"no", "010", "1.10", "1e3", "true", "2026-01-31", "0x10"})
  void namesStayAsWritten(String name) throws IOException {
    NodeConfig config = load(CLEAN.replace("demo", name).replace("rack-a", name));

    assertThat(config.placement().clusterId()).isEqualTo(name);
    assertThat(config.endpoint().zone()).isEqualTo(name);
  }

  @Test
  void readsAnyLineBreakWithOrWithoutAByteOrderMark() throws IOException {
    for (String mark : List.of("", "\uFEFF")) {
      for (String lineBreak : List.of("\n", "\r\n", "\r")) {
        String text = mark + (CLEAN + "# grüß\n").replace("\n", lineBreak);
        assertThat(load(text)).isEqualTo(load(CLEAN));
      }
    }
  }

  @Test
  void namesTheLineThatIsNotUtf8() {
    assertThatThrownBy(() -> load(CLEAN.replace("nodes:", "nodes: # Köln").getBytes(ISO_8859_1)))
        .hasMessageEndingWith(": is not UTF-8 text (line 5); save it as UTF-8");
    assertThatThrownBy(() -> load(CLEAN.getBytes(UTF_16LE)))
        .hasMessageEndingWith(": is not UTF-8 text (line 1); save it as UTF-8");
  }

  static Stream<Arguments> equivalents() {
    return Stream.of(
        arguments("67108864", "64MiB"),
        arguments("67108864", "64 MB"),
        arguments("67108864", "0x4000000"),
        arguments("5400000", "1h30m"),
        arguments("5400000", "5_400_000"),
        arguments("1000000", "1_000_000"),
        arguments("7070", "'7070'"),
        arguments("id: 2", "id: 02"),
        arguments("/{id}", "/{id}/"),
        arguments("demo", "!!str demo"),
        arguments("limits:", "join: no\nraft-data: ~\nlimits:"),
        arguments("cluster: demo", "---\ncluster: demo"),
        arguments("1000000\n", "1000000\n---\n"));
  }

  @ParameterizedTest
  @MethodSource("equivalents")
  void readsOtherSpellings(String clean, String other) throws IOException {
    assertThat(CLEAN).contains(clean);
    assertThat(load(CLEAN.replace(clean, other))).isEqualTo(load(CLEAN));
  }

  static Stream<Arguments> mistakes() {
    return Stream.of(
        arguments("  partitions", "\tpartitions", ":13: contains a tab"),
        arguments("    host: b", "\thost: b", ":8: contains a tab"),
        arguments(
            "  partitions",
            "\u00A0\u00A0partitions",
            ":13: contains the invisible character U+00A0"),
        arguments(
            "cluster: demo", "cluster:\u00A0demo", ":1: contains the invisible character U+00A0"),
        arguments("demo", "demo\u200B", "was \"demo<U+200B>\""),
        arguments("demo", "de\u001Bmo", ":1: contains the control character U+001B"),
        arguments("cluster: demo", "cluster:demo", ":1: a space is missing after the ':'"),
        arguments("cluster: demo", "```yaml\ncluster: demo", ":1: is a Markdown code fence"),
        arguments("id: 1", "id:1", ":6: a space is missing after the ':'"),
        arguments("- id: 2", "-id: 2", ":7: a space is missing after the '-'"),
        arguments("checkpoint-bytes: ", "checkpoint-bytes=", ":3: write 'key: value'"),
        arguments("limits:", "// limits\nlimits:", ":12: expected 'key: value'"),
        arguments("demo", "\"demo", ":1: a quote is not closed"),
        arguments("/var/lib/funes/{id}", "\"C:\\data\"", ":2: a backslash in double quotes"),
        arguments("rack-a}", "rack-a", ":6: a '{' is not closed"),
        arguments(
            "    host: b", "     host: b", ":8: expected one 'key: value'; check the indentation"),
        arguments("    host: b", "   host: b", ":8: the indentation does not match"),
        arguments("demo", "*name", ":1: the alias *name needs"),
        arguments("demo", "&self [*self]", ":1: the alias *self needs"),
        arguments("demo", "!env NAME", ":1: the tag !env is not supported"),
        arguments("demo", "{{name}}", ":1: a key must be a name"),
        arguments("host: b", "<<: b", ":8: '<<' merges mappings"),
        arguments("limits:", "---\nlimits:", ":13: a second document"),
        arguments("host: b", "port: 1", ":9: duplicate key 'port'; it is already set on line 8"),
        arguments(
            "checkpoint-millis",
            "checkpointMillis",
            ":4: unknown key 'checkpointMillis'; did you mean 'checkpoint-millis'?"),
        arguments("host: b", "hots: b", ":8: unknown key 'nodes[1].hots'; did you mean 'host'?"),
        arguments(
            "  partitions",
            "partitions",
            ":13: unknown key 'partitions-max'; it belongs under 'limits'"),
        arguments("    host: b\n", "", ":7: missing 'nodes[1].host'"),
        arguments(
            "id: 2", "id: 010", ":7: 'nodes[1].id' is 010, which may mean 10 or, in octal, 8"),
        arguments("1000000", "1,000", ":13: 'limits.partitions-max' must be a whole number"),
        arguments("67108864", "67.108.864", ":3: 'checkpoint-bytes' must be a size"),
        arguments("67108864", "1k", "must be from 1048576 to 1099511627776 bytes, was 1k"),
        arguments("5400000", "1GiB", ":4: 'checkpoint-millis' must be a duration"),
        arguments("/var/lib/funes/{id}", "~", ":2: 'data' has no value; quote \"~\""),
        arguments("/var/lib/funes/{id}", "~alice/funes", ":2: 'data' may start with ~/ but not"),
        arguments(
            "/var/lib/funes/{id}", "$HOME/funes", ":2: 'data' must not use environment variables"),
        arguments(
            "/var/lib/funes/{id}", "“/funes”", ":2: 'data' must not be in typographic quotes"),
        arguments("/var/lib/funes/{id}", "\"a\\0b\"", ":2: 'data' has a character"));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void namesTheLineAndTheCause(String clean, String wrong, String message) {
    assertRejected(CLEAN.replace(clean, wrong), message);
  }

  @Test
  void expandsTheHomeDirectoryUnlessTheLiteralDirectoryExists() throws IOException {
    ConfigPaths paths = new ConfigPaths(directory, directory.resolve("home"));
    ConfigSection section =
        ConfigFile.read(
            Files.writeString(directory.resolve("paths.yaml"), "a: ~/funes/{id}\nb: ./data/"),
            new ConfigVariables(Map.of(), null));

    assertThat(paths.directory(section, "a", 1)).isEqualTo(directory.resolve("home/funes/1"));
    assertThat(paths.directory(section, "b", 1).normalize()).isEqualTo(directory.resolve("data"));
    Path literal = Files.createDirectories(directory.resolve("~/funes/1"));
    assertThat(paths.directory(section, "a", 1)).isEqualTo(literal);
  }

  @Test
  void anyTypoGivesAConfigurationOrOneLineOfOurOwn() throws IOException {
    String typos = " \t\n:-,#&*!|>'\"%@`{}[]?\\0x\u2028";
    Random random = new Random(1);
    int rejected = 0;
    for (int i = 0; i < 2_000; i++) {
      StringBuilder text = new StringBuilder(CLEAN);
      for (int edits = random.nextInt(3); edits >= 0; edits--) {
        int at = random.nextInt(text.length());
        text.replace(at, at + random.nextInt(2), "" + typos.charAt(random.nextInt(typos.length())));
      }
      try {
        load(text.toString());
      } catch (StartException e) {
        rejected++;
        assertThat(e.getMessage())
            .as("%s", text)
            .hasLineCount(1)
            .doesNotContain("while scanning", "while parsing", "token", "scalar");
      }
    }
    assertThat(rejected).isGreaterThan(1_000);
  }

  private void assertRejected(String text, String message) {
    assertThatThrownBy(() -> load(text))
        .isInstanceOf(StartException.class)
        .hasMessageContaining(message)
        .message()
        .hasLineCount(1);
  }

  private NodeConfig load(String text) throws IOException {
    return load(text.getBytes(UTF_8));
  }

  private NodeConfig load(byte[] bytes) throws IOException {
    return NodeConfig.load(Files.write(directory.resolve("cluster.yaml"), bytes), 2);
  }
}
