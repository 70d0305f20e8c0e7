package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.security.tls.TlsMode;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What the commands report about a node in the first step of a migration to TLS. */
@Tag("cluster")
class SecurityStatusTest {
  @RegisterExtension
  static final FunesCluster NODE = FunesCluster.ofNodes(1).withSecurity(TlsMode.ALLOWED);

  private final Cli cli = new Cli(NODE.addresses());

  @Test
  void aWarningChangesNeitherHealthNorTheExitCode() {
    assertThat(cli.run("cluster", "status", "--wait-healthy").succeeded().text())
        .startsWith("healthy")
        .contains(", with warnings: cluster")
        .contains("\n  warning: node 1 has tls-mode allowed");
    assertThat(cli.run("cluster", "status", "--wait-healthy", "-f", "json").succeeded().text())
        .contains(
            "\"healthy\":true", "\"problems\":[],\"warnings\":[\"node 1 has tls-mode allowed");
  }

  @Test
  void describeShowsTheModeAndTheCertificateExpiry() {
    assertThat(cli.run("cluster", "describe").text())
        .containsPattern("TLS +CERT EXPIRES")
        .containsPattern(" allowed +\\d{4}-\\d\\d-\\d\\d");
    assertThat(cli.run("cluster", "describe", "-f", "json").text())
        .containsPattern("\"tlsMode\":\"allowed\",\"certificateExpiryMillis\":\\d{13}");
  }

  @Test
  void checkReadsTheFilesOfTheSelectedNodes(@TempDir Path directory) throws IOException {
    String file =
        Files.writeString(
                directory.resolve("cluster.yaml"),
                """
                cluster: test
                data: /d
                nodes:
                  - {id: 1, host: a, port: 7070, raft-port: 7080}
                  - {id: 2, host: b, port: 7070, raft-port: 7080}
                security:
                  ca: %1$s/ca.pem
                  certificate: %1$s/node-{id}.pem
                  key: %1$s/node-{id}.key
                  super-users: [admin]
                """
                    .formatted(NODE.caFile().getParent()))
            .toString();

    Cli.runExactly(new byte[0], "server", "--config", file, "--check", "--node", "1").succeeded();
    Cli.runExactly(new byte[0], "server", "--config", file, "--check")
        .failedWith(ExitCode.FAILED, "node-2.pem does not exist");
  }
}
