package dev.funes.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.workload.OptionalWorkload;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Invalid arguments are rejected with one line, before anything is created. */
class RunCommandTest {
  @TempDir Path directory;
  private final StringWriter errors = new StringWriter();

  @Test
  void namesTheScenariosWhenThereIsNoneOfThatName() {
    assertThat(run("earthquake")).isEqualTo(2);
    assertThat(errors.toString())
        .contains("unknown scenario earthquake; choose from: kill, power-loss")
        .contains("short");
  }

  @Test
  void rejectsAnInvalidDuration() {
    assertThat(run("kill", "--duration", "soon", "--funes", "/bin/true")).isEqualTo(2);
    assertThat(errors.toString()).contains("--duration: 'soon' is not a duration");
  }

  @Test
  void rejectsACpuUseOutOfRange() {
    assertThat(run("kill", "--cpu-percent", "100")).isEqualTo(2);
    assertThat(errors.toString()).contains("--cpu-percent must be from 20 to 90, was 100");
  }

  @Test
  void rejectsSecurityInAScenarioThatAddsNodes() {
    assertThat(run("resize", "--secure")).isEqualTo(2);
    assertThat(errors.toString()).contains("--secure cannot be used with resize");
  }

  @Test
  void rejectsSecurityWithClientsThatCannotLogIn() {
    assertThat(run("kill", "--secure", "--mqtt")).isEqualTo(2);
    assertThat(errors.toString()).contains("--secure cannot be used with --mqtt");
  }

  @Test
  void anUpgradeNeedsAnotherReleaseAndNoOtherScenarioTakesOne() {
    assertThat(run("overlap-upgrade")).isEqualTo(2);
    assertThat(run("overlap-upgrade", "--from", "" + directory.resolve("none"))).isEqualTo(2);
    assertThat(run("overlap-upgrade", "--from", "/bin/true", "--funes", "/bin/true")).isEqualTo(2);
    assertThat(run("kill", "--from", "/bin/true")).isEqualTo(2);
    assertThat(errors.toString())
        .contains(
            "overlap-upgrade needs --from",
            "is not an executable file",
            "is the distribution under test",
            "--from cannot be used with kill");
  }

  @Test
  void eachWorkloadHasAnOptionAndOneOptionChoosesAll() {
    for (OptionalWorkload extra : OptionalWorkload.values()) {
      assertThat(chosen(extra.option()))
          .isEqualTo(
              extra == OptionalWorkload.FAILING_STORE
                  ? Set.of(extra, OptionalWorkload.TIERING)
                  : Set.of(extra));
    }
    assertThat(chosen("--all-workloads")).containsExactly(OptionalWorkload.values());
  }

  private static Set<OptionalWorkload> chosen(String option) {
    return CommandLine.populateCommand(new ExtraOptions(), option).chosen();
  }

  @Test
  void everyScenarioHasFaultsAndCanBeAskedForByName() {
    Scenarios.all()
        .forEach((name, scenario) -> {
          assertThat(scenario.name()).isEqualTo(name);
          assertThat(scenario.faults()).as(name).isNotEmpty();
          assertThat(scenario.faultCount()).as(name).isPositive();
        });
  }

  private int run(String... arguments) {
    CommandLine command = new CommandLine(new RunCommand());
    command.setErr(new PrintWriter(errors, true));
    return command.execute(arguments);
  }
}
