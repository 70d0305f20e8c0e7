package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.io.Directories;
import dev.funes.server.testing.FunesCluster;
import dev.funes.store.StoreSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Restores a topic with TLS and the documented permissions. */
@Tag("cluster")
class SecureTopicRestoreTest {
  private static final Path STORE = temporaryDirectory();

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1).withSecurity().withObjectStore(new StoreSettings.Directory(STORE));

  @AfterAll
  static void deleteStore() throws IOException {
    CLUSTER.stop(1); // It would register in the store again.
    Directories.deleteTree(STORE);
  }

  @Test
  void aRestoreNeedsPermissionsAndKeepsDenials() {
    run("admin", "topic create wages").succeeded();
    run("admin", "produce wages secret").succeeded();
    run("admin", "queue create paying --topic wages").succeeded();
    run("admin", "offsets commit payroll wages/0=1").succeeded();
    run("admin", "backup create").succeeded();
    run("admin", "topic delete wages --yes --force").succeeded();
    run("admin", "acl add eve --operation read --topic *").succeeded();
    run("admin", "acl add eve --deny --operation read --topic wages").succeeded();
    run("admin", "acl add olga --operation all --topic wages").succeeded();
    run("admin", "acl add olga --operation read --group payroll").succeeded();
    run("admin", "acl add olga --operation all --group paying").succeeded();
    String restore = "topic restore wages --backup latest --store " + STORE;

    assertThat(run("eve", restore).exitCode()).isEqualTo(ExitCode.DENIED);
    assertThat(run("admin", "topic list").succeeded().text()).doesNotContain("wages");

    run("olga", restore).succeeded();
    assertThat(run("olga", "queue consume paying -n 1").lines()).containsExactly("secret");
    run("admin", restore + " --as wages-2").succeeded();

    for (String topic : List.of("wages", "wages-2")) {
      String consume = "consume " + topic + " -o start -e";
      assertThat(run("admin", consume).succeeded().lines()).containsExactly("secret");
      assertThat(run("eve", consume).exitCode()).isNotZero();
    }
  }

  @Test
  void aQueueNeedsItsOwnPermissionAndThoseOfItsTopicAndItsDeadLetterTarget() {
    run("admin", "queue create failed").succeeded();
    run("admin", "topic create bills").succeeded();
    run("admin", "queue create billing --topic bills --dead-letters queue:failed").succeeded();
    run("admin", "produce bills due").succeeded();
    run("admin", "backup create").succeeded();
    run("admin", "queue delete billing --yes").succeeded();
    run("admin", "acl add ida --operation read --topic bills").succeeded();
    run("admin", "acl add ida --operation describe --cluster").succeeded();
    String restore = "topic restore bills --queue billing --backup latest --store " + STORE;

    for (String rule :
        List.of("read --group billing", "alter --topic bills", "write --topic failed")) {
      Cli.Result denied = run("ida", restore);
      assertThat(denied.exitCode())
          .as("without %s: %s", rule, denied.err())
          .isEqualTo(ExitCode.DENIED);
      run("admin", "acl add ida --operation " + rule).succeeded();
    }
    run("ida", restore).succeeded();

    assertThat(run("ida", "queue consume billing -n 1").lines()).containsExactly("due");
  }

  private static Cli.Result run(String user, String command) {
    return new Cli(CLUSTER.addresses())
        .run(
            "%s --timeout 60s --tls-ca=%s --tls-cert=%s --tls-key=%s"
                .formatted(
                    command, CLUSTER.caFile(), CLUSTER.certificateFile(user), CLUSTER.keyFile(user))
                .split(" ", -1));
  }

  private static Path temporaryDirectory() {
    try {
      return Files.createTempDirectory("funes-store");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
