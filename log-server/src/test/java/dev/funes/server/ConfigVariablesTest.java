package dev.funes.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.server.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigVariablesTest {
  private static final String FILE =
      """
      cluster: c
      data: /d
      limits: {connections-max: 10, record-bytes-max: 2MiB}
      nodes:
        - &first {id: 1, host: a, port: 7070, raft-port: 7080}
        - {<<: *first, id: 7, host: b}
      """;

  @TempDir Path directory;

  @Test
  void overridesKeysAndKeepsTheRestOfTheirSection() throws IOException {
    NodeConfig config =
        load(FILE, "DATA=/e/{id}\r\n", "LIMITS__CONNECTIONS_MAX=20", "CHECKPOINT_BYTES=8MiB");

    assertThat(config.data()).isEqualTo(Path.of("/e/7"));
    assertThat(config.limits().connectionsMax()).isEqualTo(20);
    assertThat(config.limits().recordBytesMax()).isEqualTo(2 << 20);
    assertThat(config.replicaLimits().checkpointBytes()).isEqualTo(8 << 20);
  }

  @Test
  void ignoresAnEmptyVariableAndRestoresADefaultWithNull() throws IOException {
    NodeConfig config = load(FILE, "DATA=", "LIMITS__RECORD_BYTES_MAX=null");

    assertThat(config.data()).isEqualTo(Path.of("/d"));
    assertThat(config.limits().recordBytesMax()).isEqualTo(33 << 20);
  }

  @Test
  void selectsEntriesByIdAndPrefersTheVariableForTheOwnEntry() throws IOException {
    NodeConfig config = load(FILE, "NODES__1__ZONE=x", "NODES__7__ZONE=y", "NODE__ZONE=z");

    assertThat(config.placement().nodes()).map(NodeEndpoint::zone).containsExactly("x", "z");
  }

  @Test
  void addsSectionsAndLists() throws IOException {
    NodeConfig config =
        load(
            "cluster: c\ndata: /d\n",
            "NODES=[{id: 7, host: h, port: 1, raft-port: 2}]",
            "NODES__7__PORT=3",
            "SECURITY={ca: ca.pem, certificate: n.pem, key: n.key}",
            "SECURITY__SUPER_USERS=[ann, bob]");

    assertThat(config.endpoint().clientPort()).isEqualTo(3);
    assertThat(config.security().superUsers()).containsExactlyInAnyOrder("ann", "bob");
    assertThat(config.security().tls().ca()).isEqualTo(directory.resolve("ca.pem"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          LIMITS__CONNECTIONS_MAX=0 | 'limits.connections-max' must be from 1 to
          LIMITS__CONECTIONS_MAX=5  | did you mean 'connections-max'?
          LIMITS_CONNECTIONS_MAX=5  | write '__' between a section and its key
          OBJECT_STORE_URL=s3://abc | write '__' between a section and its key
          NODE_ZONE=z               | write '__' between a section and its key
          X_NODE__PORT=7            | anchors cannot be overridden
          LIMITS=5                  | 'limits' must be a mapping
          DATA__X=5                 | 'data' is not a section
          NODES__2__ZONE=z          | 'nodes' has no entry with the id 2
          NODE__PORT=http           | 'nodes[1].port' must be a whole number
          SECURITY__CA=ca.pem       | missing 'security.certificate'
          SECURITY=null             | 'security' has no value
          NODES=[{id: 1             | is not closed
          NODES=[{id: 1}]           | missing 'nodes[0].host'
          data=/e                   | write the key in upper case
          """)
  void namesTheVariableInAnError(String assignment, String message) {
    assertThatThrownBy(() -> load(FILE, assignment))
        .isInstanceOf(StartException.class)
        .hasMessageStartingWith(
            "environment variable FUNES_CONFIG_" + assignment.replaceAll("=.*", ":"))
        .hasMessageContaining(message);
  }

  @Test
  void namesTheFileForAMistakeNextToAnOverride() {
    assertThatThrownBy(() -> load(FILE.replace("2MiB", "big"), "LIMITS__CONNECTIONS_MAX=20"))
        .hasMessageContaining("cluster.yaml:3: 'limits.record-bytes-max'");
  }

  private NodeConfig load(String yaml, String... assignments) throws IOException {
    Map<String, String> environment =
        new HashMap<>(Map.of("FUNES_CONFIG", "other.yaml", "FUNES_PORT", "tcp://funes:7070"));
    for (String assignment : assignments) {
      String[] parts = assignment.split("=", 2);
      environment.put("FUNES_CONFIG_" + parts[0], parts[1]);
    }
    Path file = Files.writeString(directory.resolve("cluster.yaml"), yaml);
    return NodeConfig.load(file, 7, false, environment);
  }

  @Test
  void variablesAloneConfigureANode() {
    var variables =
        Map.of(
            "FUNES_CONFIG_CLUSTER",
            "bare",
            "FUNES_CONFIG_DATA",
            "data",
            "FUNES_CONFIG_NODES",
            "[{id: 1, host: localhost, port: 7070, raft-port: 7080}]");
    assertThat(NodeConfig.load(ConfigFile.NONE, 1, false, variables).placement().clusterId())
        .isEqualTo("bare");
  }
}
