package dev.funes.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.readme.ShellSession;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/release} in a repository whose steps only record that they ran. */
@Tag("cluster")
@EnabledOnOs(OS.LINUX)
class ReleaseScriptTest {
  @TempDir Path directory;
  @AutoClose private ShellSession shell;

  @BeforeEach
  void createARepository() throws Exception {
    Path checkout = Files.createDirectory(directory.resolve("a checkout"));
    shell =
        new ShellSession(
            checkout,
            directory,
            Map.of(
                "REAL", Path.of("..").toRealPath().toString(), "GIT_CONFIG_GLOBAL", "/dev/null"));
    shell.run(
        """
        mkdir -p .ci/release.d target && cp "$REAL/.ci/release" .ci
        printf 'define %s\\n' 'build . step build' 'one code step one' 'two code step two' >.ci/release.d/steps.sh
        printf '%s\\n' '#!/bin/sh' 'echo "$1" >>target/ran' '[ ! -e "target/$1" ] || . "target/$1"' >.ci/release.d/step
        chmod +x .ci/release.d/step && echo target >.gitignore
        change() { echo x >>"$1" && git add . && git -c user.name=t -c user.email=t commit -qm change; }
        git init -q && change code
        """);
  }

  @Test
  void continuesAfterAFailureAndResumesWithTheSameSeed() throws Exception {
    shell.run("echo false >target/one");
    assertThat(release("")).containsExactly("build", "one", "two", "exit 1");
    List<String> seed = shell.run("cat target/release/seed");

    shell.run("rm target/one");
    assertThat(release("")).containsExactly("one", "exit 0");
    assertThat(shell.run("cat target/release/seed")).isEqualTo(seed);
    assertThat(shell.run(".ci/release --list").get(1)).endsWith("(failures: 1)");
  }

  @Test
  void repeatsAnInterruptedStep() throws Exception {
    shell.run("echo 'kill $PPID; sleep 60' >target/one");
    assertThat(release("")).containsExactly("build", "one", "exit 130");

    shell.run("rm target/one");
    assertThat(release("")).containsExactly("one", "two", "exit 0");
  }

  @Test
  void repeatsOnlyTheStepsWhoseInputsChanged() throws Exception {
    shell.run(".ci/release && change manual");
    assertThat(release("")).containsExactly("build", "exit 0");

    shell.run("change code");
    assertThat(release("")).containsExactly("build", "one", "two", "exit 0");
  }

  @Test
  void aChangedCheckerGetsTheRecordingsOfTheLastAttempt() throws Exception {
    shell.run(
        """
        echo 'checked_by checker one' >>.ci/release.d/steps.sh && change checker
        echo 'echo "given ${RECORDED:+$(cat "$RECORDED/note")}" >>target/ran; cat target/note >"$WORK/note"; [ ! -e target/red ]' >target/one
        echo first >target/note && touch target/red
        """);
    assertThat(release("one")).containsExactly("build", "one", "given ", "exit 1");

    // Without a change, a failed step runs again.
    shell.run("echo second >target/note");
    assertThat(release("one")).containsExactly("one", "given ", "exit 1");

    shell.run("rm target/red && change checker");
    assertThat(release("")).containsExactly("build", "one", "given second", "two", "exit 0");

    shell.run("change checker");
    assertThat(release("")).containsExactly("build", "one", "given second", "exit 0");

    shell.run("change checker && change code");
    assertThat(release("one")).containsExactly("build", "one", "given ", "exit 0");
  }

  @Test
  void isNotReadyUntilEveryStepHasPassed() throws Exception {
    assertThat(release("two")).containsExactly("build", "two", "exit 0");
    assertThat(release("--list")).containsExactly("exit 1");
  }

  @Test
  void aStepThatIsNotEvaluatedDoesNotPass() throws Exception {
    shell.run("echo 'exit $NOT_EVALUATED' >target/one");

    assertThat(release("")).containsExactly("build", "one", "two", "exit 1");
    assertThat(shell.run("! .ci/release --list").get(1)).contains("not evaluated on");
  }

  @Test
  void theLongTierRunsOnlyOnRequest() throws Exception {
    shell.run("echo 'define_long soak code step soak' >>.ci/release.d/steps.sh && change code");

    assertThat(release("")).containsExactly("build", "one", "two", "exit 0");
    assertThat(release("--long --list")).containsExactly("exit 1");
    assertThat(release("--long")).containsExactly("soak", "exit 0");
    shell.run("change code");
    assertThat(release("soak")).containsExactly("build", "soak", "exit 0");
  }

  @Test
  void checksNothingWithoutABuildOfTheCommit() throws Exception {
    assertThat(release("three")).containsExactly("exit 2");

    shell.run("echo false >target/build");
    assertThat(release("")).containsExactly("build", "exit 1");

    shell.run("echo 'echo edited >code' >target/build");
    assertThat(release("")).containsExactly("build", "exit 2");
    assertThat(release("")).containsExactly("exit 2");
  }

  /** Returns the steps that ran, and the exit code. */
  private List<String> release(String arguments) throws Exception {
    return shell.run(
        ": >target/ran; .ci/release %s >&2; echo \"exit $?\" >>target/ran; cat target/ran"
            .formatted(arguments));
  }
}
