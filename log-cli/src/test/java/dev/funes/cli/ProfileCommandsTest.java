package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Profiles and the precedence of connection settings. No command here connects. */
class ProfileCommandsTest {
  private static final String SECRET = "planted-sécret";

  @TempDir Path directory;
  private Home home;

  @BeforeEach
  void createProfiles() {
    home = new Home(directory);
    home.type(SECRET + "\r\n", "profile set prod -s a:1,b:2 --auth-user alice --save-password")
        .succeeded();
    home.run("profile add test -s c:3").succeeded();
  }

  private static List<String> shown(Home in, String options, Object... values) {
    return in.run(("profile show " + options).strip(), values).succeeded().lines().stream()
        .skip(1)
        .map(line -> line.replaceAll(" +", " "))
        .toList();
  }

  @Test
  void theFileIsPrivateAndNoCommandPrintsThePassword() throws IOException {
    assertThat(Home.permissions(home.profiles())).isEqualTo("rw-------");
    assertThat(home.profiles()).content().contains('"' + SECRET + '"');
    for (String command : List.of("list", "list -f json", "show prod", "show prod -f json")) {
      assertThat(home.run("profile " + command).succeeded().text())
          .contains("alice")
          .doesNotContain("planted");
    }

    Files.setPosixFilePermissions(home.profiles(), PosixFilePermissions.fromString("rw-r--r--"));
    home.run("profile list").failedWith(1, "chmod 600");
  }

  @Test
  void aProfileAppliesOnlyWhenItIsChosen() {
    assertThat(shown(home, "")).containsExactly("server localhost:7070 default");

    home.run("profile use prod").succeeded();
    assertThat(shown(home, ""))
        .containsExactly(
            "server a:1,b:2 profile prod",
            "auth-user alice profile prod",
            "auth-password (hidden) profile prod");
    assertThat(shown(home.with("FUNES_PROFILE", "test"), ""))
        .containsExactly("server c:3 profile test");
    assertThat(shown(home.with("FUNES_PROFILE", "prod"), "--profile test"))
        .containsExactly("server c:3 profile test");
    assertThat(shown(home.with("FUNES_PROFILE", ""), "")).hasSize(1);
    assertThat(shown(home, "--profile %s", "")).hasSize(1);

    home.run("profile use --none").succeeded();
    assertThat(shown(home, "")).hasSize(1);
  }

  @Test
  void aProfileIsNeverUsedWithOtherServers() {
    home.run("profile use prod").succeeded();

    assertThat(shown(home, "-s B:2")).contains("auth-user alice profile prod");
    assertThat(shown(home, "-s a:2")).containsExactly("server a:2 --server");
    assertThat(shown(home, "-s a:1,x:1")).containsExactly("server a:1,x:1 --server");
    assertThat(shown(home.with("FUNES_SERVER", "x:1"), ""))
        .containsExactly("server x:1 FUNES_SERVER");
    String rejection = "x:1 is not a server of profile 'prod', which has a:1,b:2";
    home.run("--profile prod profile show -s x:1").failedWith(2, rejection);
    home.with("FUNES_PROFILE", "prod")
        .with("FUNES_SERVER", "x:1")
        .run("profile show")
        .failedWith(2, rejection);
  }

  @Test
  void optionsOverrideTheEnvironmentWhichOverridesTheProfile() {
    home.run("profile use prod").succeeded();
    Home bob = home.with("FUNES_AUTH_USER", "bob").with("FUNES_TLS_CA", "env.pem");

    // Alice's saved password is not sent for another user.
    assertThat(shown(bob, ""))
        .containsExactly(
            "server a:1,b:2 profile prod",
            "tls-ca env.pem FUNES_TLS_CA",
            "auth-user bob FUNES_AUTH_USER");
    assertThat(shown(bob.with("FUNES_AUTH_PASSWORD", "x"), "--tls-ca o.pem --auth-token-file t"))
        .containsExactly(
            "server a:1,b:2 profile prod",
            "tls-ca o.pem --tls-ca",
            "auth-token-file t --auth-token-file");
    assertThat(shown(home.with("FUNES_AUTH_PASSWORD", "x"), ""))
        .contains("auth-password (hidden) FUNES_AUTH_PASSWORD");
  }

  @Test
  void theProfileOptionReplacesTheEnvironmentExceptForAMissingPassword() {
    Home other = home.with("FUNES_SERVER", "x:1").with("FUNES_AUTH_TOKEN", "t");
    assertThat(shown(other, "--profile test")).containsExactly("server c:3 profile test");

    home.run("profile set prod --unset auth-password").succeeded();
    assertThat(shown(other.with("FUNES_AUTH_PASSWORD", "x"), "--profile prod"))
        .containsExactly(
            "server a:1,b:2 profile prod",
            "auth-user alice profile prod",
            "auth-password (hidden) FUNES_AUTH_PASSWORD");
  }

  @Test
  void aNewUserOrACopyDoesNotInheritThePassword() {
    home.run("profile set copy --from prod").succeeded();
    home.run("profile set prod --auth-user bob").succeeded();

    assertThat(shown(home, "copy")).containsExactly("server a:1,b:2 profile copy");
    assertThat(home.profiles()).content().doesNotContain(SECRET);
  }

  @Test
  void removingTheDefaultProfileLeavesNoDefault() {
    home.run("profile use prod").succeeded();
    home.run("profile remove prod").succeeded();

    assertThat(shown(home, "")).containsExactly("server localhost:7070 default");
    assertThat(home.run("profile ls -f json").lines()).singleElement().asString().contains("test");
  }

  @Test
  void theEnvironmentMovesTheFile() {
    Home xdg = home.with("XDG_CONFIG_HOME", directory.resolve("xdg"));
    xdg.run("profile set one -s a").succeeded();
    xdg.with("FUNES_PROFILES_FILE", directory.resolve("own.json"))
        .run("profile set two -s a")
        .succeeded();

    assertThat(directory.resolve("xdg/funes/profiles.json")).content().contains("one");
    assertThat(directory.resolve("own.json")).content().contains("two").doesNotContain("one");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "profile set new | 2 | a profile needs --server or --from",
        "profile set a/b -s a | 2 | a profile name must be",
        "profile set new -s a:0 | 2 | port 0 is not between",
        "profile set test --tls-ca missing.pem | 3 | --tls-ca: no such file",
        "profile set test --save-password | 2 | --save-password needs a user",
        "profile set prod --save-password | 2 | the first line of standard input is empty",
        "profile set prod --unset nothing | 2 | unknown setting 'nothing'",
        "profile use nothing | 3 | profile 'nothing' does not exist",
        "profile remove nothing | 3 | profile 'nothing' does not exist",
        "profile show --profile nothing | 3 | profile 'nothing' does not exist",
        "profile show --auth-user a --auth-token-file t | 2 | are mutually exclusive",
        "profile show --auth-password-file p | 2 | --auth-password-file needs a user",
        "profile show --tls-key k | 2 | --tls-key needs a certificate",
        "--profile prod security init -c x | 2 | --profile is for client commands"
      })
  void badInputChangesNothing(String command, int exitCode, String message) throws IOException {
    String before = Files.readString(home.profiles());

    home.run(command).failedWith(exitCode, message);

    assertThat(home.profiles()).hasContent(before);
  }

  @Test
  void anInvalidFileIsReportedByLineWithoutItsContent() throws IOException {
    Files.writeString(
        home.profiles(), "\uFEFF{\"profiles\": {\"p\": {\r\n\"auth-password\": planted}}}");

    Cli.Result result =
        home.run("profile list").failedWith(2, "profiles.json:2: is not valid JSON");

    assertThat(result.err()).doesNotContain("planted");
  }
}
