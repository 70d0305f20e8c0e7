package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code funes dev --secure} in a process of its own, and commands that connect to it. */
@Tag("slow")
class SecureDevTest {
  private static final String PASSWORD = "planted-password";

  @TempDir Path directory;
  private @Nullable Process dev;

  @AfterEach
  void stop() throws InterruptedException {
    if (dev != null) {
      dev.destroy();
      dev.waitFor();
    }
  }

  private String start(int port) throws IOException {
    Path out = directory.resolve("out");
    ProcessBuilder builder =
        new ProcessBuilder(
            Cli.commandLine(
                "dev", "--secure", "--nodes=1", "--kafka-port=0", "--port=" + port, "--data=data"));
    builder.environment().keySet().removeIf(name -> name.matches("FUNES_.*|XDG_.*|HOME"));
    Process started =
        builder
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(out.toFile())
            .start();
    dev = started;
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> !started.isAlive() || Files.readString(out).contains("Press Ctrl-C"));
    return Files.readString(out);
  }

  @Test
  void aUserConnectsWithAProfileOrOptionsAlsoAfterARestart() throws Exception {
    List<Integer> free = FreePorts.pick(30);
    // The Raft port is ten above the client port.
    int port = free.stream().filter(first -> free.contains(first + 10)).findFirst().orElseThrow();
    Path security = directory.toRealPath().resolve("data/security");
    Home nobody = new Home(directory).with("FUNES_SERVER", "127.0.0.1:" + port);
    Home admin = new Home(directory).with("FUNES_PROFILES_FILE", security.resolve("profiles.json"));
    assertThat(start(port)).contains("export FUNES_PROFILES_FILE=" + security + "/profiles.json");

    nobody.run("topic list").failedWith(7, "the node requires TLS");
    nobody.run("--tls topic list").failedWith(7, "set the cluster's CA file");
    admin.run("topic create orders --partitions 1").succeeded();
    admin.type(PASSWORD, "user create alice --password-file -").succeeded();
    admin.run("acl add alice --producer --topic orders").succeeded();
    admin
        .type(PASSWORD, "profile set alice --from dev --auth-user alice --save-password")
        .succeeded();
    admin.type("one\n", "--profile alice produce orders").succeeded();
    admin.run("--profile alice consume orders -e").failedWith(7, "alice");

    stop();
    assertThat(start(port)).contains("Press Ctrl-C");

    Home alice =
        nobody.with("FUNES_TLS_CA", security.resolve("ca.pem")).with("FUNES_AUTH_USER", "alice");
    alice.type(PASSWORD + "\ntwo\n", "produce orders --auth-password-file -").succeeded();
    alice.run("topic list").failedWith(2, "no password for user 'alice'");
    assertThat(
            alice
                .with("FUNES_AUTH_PASSWORD", "planted-wrong")
                .run("topic list")
                .failedWith(7, "password")
                .err())
        .doesNotContain("planted");
    assertThat(admin.run("consume orders -e").succeeded().lines()).containsExactly("one", "two");
  }
}
