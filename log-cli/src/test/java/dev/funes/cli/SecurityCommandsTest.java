package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.security.tls.Pem;
import dev.funes.server.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code funes security init} and {@code issue}. No node runs. */
@Tag("slow")
class SecurityCommandsTest {
  private static final String CONFIG =
      """
      # Zürich
      cluster: shop
      data: data/node-{id}
      nodes:
        - {id: 1, host: 127.0.0.1, port: 7070, raft-port: 7080, kafka-port: 9092}
        - {id: 2, host: b.test, port: 7071, raft-port: 7081, advertised-host: public.test}
      """;

  @TempDir Path directory;
  private Home home;
  private Path config;

  @BeforeEach
  void writeConfig() throws IOException {
    home = new Home(directory);
    config = Files.writeString(directory.resolve("cluster.yaml"), CONFIG);
  }

  private Cli.Result init(String options) {
    return home.run(("security init --config %s " + options).strip(), config);
  }

  private List<String> hosts(int node) throws CertificateParsingException {
    return Pem.certificates(directory.resolve("security/node-" + node + ".pem"))
        .getFirst()
        .getSubjectAlternativeNames()
        .stream()
        .skip(1) // the node's URI
        .map(name -> name.get(1).toString())
        .toList();
  }

  private void assertEveryNodeLoadsItsFiles() {
    for (NodeConfig node : NodeConfig.loadAll(config, false)) {
      assertThat(Objects.requireNonNull(node.security()).load().superUsers()).hasSize(1);
    }
  }

  private Map<Path, String> files() throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.toList()) {
        files.put(file, Files.isDirectory(file) ? "" : Files.readString(file));
      }
    }
    return files;
  }

  @Test
  void initCreatesWhatNodesAndTheAdministratorNeed() throws Exception {
    String report = init("").succeeded().text();

    assertEveryNodeLoadsItsFiles();
    assertThat(hosts(1)).containsExactly("127.0.0.1", "localhost", "0:0:0:0:0:0:0:1");
    assertThat(hosts(2)).containsExactly("public.test", "b.test");
    assertThat(report).contains("node 2 only:", "copy them to no node", "default profile shop");
    assertThat(directory.resolve("security")).isDirectoryNotContaining("glob:**{ca.key,admin*}");
    for (String secret : List.of("ca.key", "user-admin.key", "user-admin.properties")) {
      assertThat(Home.permissions(directory.resolve("security-admin").resolve(secret)))
          .isEqualTo("rw-------");
    }
    assertThat(home.run("profile show").text())
        .contains("127.0.0.1:7070,public.test:7071", "user-admin.pem");
  }

  static Stream<Arguments> layouts() {
    return Stream.of(
        Arguments.of("\uFEFF" + CONFIG.replace("\n", "\r\n"), "\r\n"),
        Arguments.of(CONFIG + "# no line break", "\n"),
        Arguments.of("---\n" + CONFIG.indent(2), "\n"));
  }

  @ParameterizedTest
  @MethodSource("layouts")
  void initKeepsEveryByteOfTheFile(String text, String newline) throws IOException {
    Files.writeString(config, text);

    init("").succeeded();

    assertThat(Files.readAllBytes(config))
        .startsWith(text.getBytes(UTF_8))
        .endsWith(("[admin]" + newline).getBytes(UTF_8));
    assertEveryNodeLoadsItsFiles();
  }

  @Test
  void theSectionGoesBeforeTheEndOfTheDocument() throws IOException {
    Files.writeString(config, CONFIG + "...\n# end\n");

    init("").succeeded();

    assertThat(config).content().startsWith(CONFIG).endsWith("[admin]\n...\n# end\n");
  }

  @Test
  void aMigrationStartsInModeAllowedWithoutADefaultProfile() {
    assertThat(init("--tls-mode allowed").succeeded().text()).contains("one at a time");

    assertThat(config).content().endsWith("  tls-mode: allowed\n");
    assertThat(home.run("profile show").text()).doesNotContain("shop");
  }

  @Test
  void anExistingSectionIsFollowedAndLeftAlone() throws IOException {
    String text =
        CONFIG
            + "security: {ca: t/ca.crt, certificate: '{id}/c', key: '{id}/k', super-users: [ops]}";
    Files.writeString(config, text);

    init("").succeeded();

    assertThat(config).hasContent(text);
    assertEveryNodeLoadsItsFiles();
    assertThat(directory.resolve("security-admin/user-ops.pem")).exists();
  }

  @Test
  void aSecondInitOverwritesNothing() throws IOException {
    init("").succeeded();
    Map<Path, String> before = files();

    init("--profile other").failedWith(4, "ca.pem already exists");

    assertThat(files()).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "--days 0 | | 2 | --days: 0 is not between 1 and 3650",
        "--host a:1 | | 2 | --host: 'a:1' is not a host name",
        "--profile a/b | | 2 | a profile name must be",
        "--profile taken | | 4 | profile 'taken' already exists",
        "--days 1 | colour: red | 1 | colour",
        "--days 1 | security: {ca: a, certificate: b, key: c, super-users: [x]} | 2 | contain {id}"
      })
  void badInputWritesNothing(String options, @Nullable String line, int exitCode, String message)
      throws IOException {
    home.run("profile set taken -s a").succeeded();
    Files.writeString(config, CONFIG + Objects.requireNonNullElse(line, ""));
    Map<Path, String> before = files();

    init(options).failedWith(exitCode, message);

    assertThat(files()).isEqualTo(before);
  }

  @Test
  void aFileInFlowStyleGetsTheSectionToAddByHand() throws IOException {
    String start = "{cluster: a, data: d, nodes: [{id: 1, host: h, port: 1, raft-port: 2}]";
    Files.writeString(config, start + "}");

    String error = init("").failedWith(1, "is written in flow style").err();
    String section = error.substring(error.indexOf("security: {"), error.lastIndexOf('}') + 1);
    Files.writeString(config, start + ", " + section + "}");

    init("").succeeded();
    assertEveryNodeLoadsItsFiles();
  }

  @Test
  void issueRenewsANodeWithItsHostsAndServesOneThatJoins() throws Exception {
    init("--host lb.test").succeeded();
    String before = Files.readString(directory.resolve("security/node-2.key"));
    home.run("security issue -c %s --node 3", config).failedWith(3, "has no node 3");
    Files.writeString(
        config,
        Files.readString(config)
            .replace("security:", "  - {id: 3, host: c.test, port: 1, raft-port: 2}\nsecurity:"));

    home.run("security issue -c %s --node 2", config).succeeded();
    home.run("security issue -c %s --node 3", config).succeeded();

    assertThat(directory.resolve("security/node-2.key")).content().isNotEqualTo(before);
    assertThat(hosts(2)).containsExactly("public.test", "b.test", "lb.test");
    assertEveryNodeLoadsItsFiles();
  }

  @Test
  void aUserNameCannotChooseWhereItsFilesGo() throws IOException {
    init("").succeeded();
    String caKey = Files.readString(directory.resolve("security-admin/ca.key"));

    home.run("security issue -c %s --user ca", config).succeeded();
    home.run("security issue -c %s --user ../x", config).succeeded();

    assertThat(directory.resolve("security-admin/ca.key")).hasContent(caKey);
    assertThat(directory.resolve("security-admin/user-..%2Fx.pem")).exists();
  }

  @Test
  void issueNeedsTheSectionAndTheKeyOfItsAuthority() throws IOException {
    home.run("security issue -c %s --user a", config).failedWith(2, "run 'funes security init'");
    init("").succeeded();
    Path key = directory.resolve("security-admin/ca.key");
    Files.delete(key);
    home.run("security issue -c %s --user a", config).failedWith(3, "--admin-dir");

    Files.copy(directory.resolve("security/node-1.key"), key);
    home.run("security issue -c %s --user a", config).failedWith(2, "key of its certificate");
  }
}
