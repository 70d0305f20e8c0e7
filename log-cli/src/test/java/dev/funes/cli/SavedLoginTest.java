package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.PrivateFiles;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which commands use a saved login. No node or provider runs. */
class SavedLoginTest {
  @TempDir Path directory;
  private Home home;
  private Path file;
  private String server;
  private String other;

  @BeforeEach
  void logIn() throws IOException {
    var ports = FreePorts.pick(3);
    server = "127.0.0.1:" + ports.get(0);
    other = "127.0.0.1:" + ports.get(1);
    home = new Home(directory);
    home.run("profile set prod --tls -s " + server).succeeded();
    home.run("profile use prod").succeeded();
    file = Files.createDirectories(Path.of(home.profiles() + ".logins")).resolve("prod.json");
    long now = System.currentTimeMillis();
    PrivateFiles.write(
        file,
        """
        {"server": "%s", "tls-ca": "", "issuer": "http://127.0.0.1:%d", "client-id": "cli", "scope": "openid",
         "issuer-ca": "", "access-token": "hunter2", "refresh-token": "hunter3", "issued-millis": %d, "expires-millis": %d}
        """
            .formatted(server, ports.get(2), now, now + 3_600_000));
  }

  @Test
  void onlyTheTokenCommandPrintsIt() {
    assertThat(home.with("FUNES_AUTH_USER", "bob").run("token").succeeded().lines())
        .containsExactly("hunter2");
    assertThat(home.run("profile list").text()).containsPattern("prod.* login");
    assertThat(home.run("profile show prod").text()).contains("login").doesNotContain("hunter");
  }

  @Test
  void otherCredentialsAndOtherServersDoNotUseIt() {
    assertThat(home.run("profile show").text()).contains("login");
    assertThat(home.run("profile show --auth-user bob").text()).doesNotContain("login");
    assertThat(home.run("profile show -s " + other).text()).doesNotContain("login");
    home.run("token -s " + other).failedWith(ExitCode.NOT_FOUND, "no profile applies");
  }

  @Test
  void itIsNotSentToOtherServersOrUnderAnotherCa() throws IOException {
    Path ca = Files.writeString(directory.resolve("ca.pem"), "");
    home.run("token --tls-ca %s", ca).failedWith(ExitCode.DENIED, "other servers or another CA");
    home.run("profile set prod -s " + server + "," + other).succeeded();
    home.run("topic list").failedWith(ExitCode.DENIED, "run 'funes login --profile prod'");
  }

  @Test
  void aFileThatIsSharedOrDamagedIsRejectedWithoutBeingQuoted() throws IOException {
    Files.writeString(file, "{\"access-token\": hunter2");
    assertThat(home.run("topic list --verbose").err())
        .contains("is damaged")
        .doesNotContain("hunter");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    home.run("topic list").failedWith(ExitCode.FAILED, "chmod 600");
  }

  @Test
  void withoutARefreshTokenItEndsWithItsAccessToken() throws IOException {
    Files.writeString(
        file,
        Files.readString(file)
            .replace("refresh-token", "unknown")
            .replaceAll("expires-millis\": \\d+", "expires-millis\": 1"));
    home.run("token").failedWith(ExitCode.DENIED, "has expired; run 'funes login");
  }

  @Test
  void aLogoutDeletesItAlsoWhileTheProviderIsDown() {
    home.run("logout").failedWith(ExitCode.UNREACHABLE, "deleted, but not revoked");

    assertThat(file).doesNotExist();
    assertThat(home.run("logout").succeeded().text()).contains("is not logged in");
    home.run("token").failedWith(ExitCode.DENIED, "is not logged in");
  }

  @Test
  void itEndsWithItsProfile() {
    assertThat(home.run("profile remove prod").succeeded().err()).contains("not revoked");
    assertThat(file).doesNotExist();
  }

  @Test
  void otherCredentialsReplaceItButNotTheReverse() {
    home.run("profile set prod --auth-user bob").succeeded();

    assertThat(file).doesNotExist();
    home.run("login --profile prod").failedWith(ExitCode.CONFLICT, "has other credentials");
  }

  @Test
  void aLoginNeedsAClusterAndNoOtherCredentials() {
    home.run("login --profile new").failedWith(ExitCode.USAGE, "--server");
    home.run("login --auth-user bob").failedWith(ExitCode.USAGE, "takes no user");
    home.run("login --profile a/b -s " + other).failedWith(ExitCode.USAGE, "a profile name");
    home.run("profile set 127.0.0.1 -s " + server).succeeded();
    home.run("login -s " + other).failedWith(ExitCode.CONFLICT, "has other servers");
  }
}
