package dev.funes.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.check.ExitCodes;
import dev.funes.chaos.history.CheckLimits;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.RunInfo;
import dev.funes.chaos.idempotence.IdempotenceCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class ChaosCommandsTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @TempDir Path dir;

  private int run(Object command, String... arguments) {
    return new CommandLine(command)
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(arguments);
  }

  @Test
  void aHistoryThatProvesNothingIsRed() {
    begin(dir);

    assertThat(run(new CheckCommand(), dir.toString())).isEqualTo(ExitCodes.RED);
    assertThat(out.toString())
        .contains("C0  RED", "nothing was acknowledged", "t-0 was read from 0 replicas")
        .contains("repeat with: funes-chaos run kill --seed 7");
    assertThat(dir.resolve("report.json")).exists();
    assertThat(dir.resolve("timeline.html")).exists();
  }

  @Test
  void theFolderOfARunIsCheckedByItsHistory() throws IOException {
    begin(Files.createDirectory(dir.resolve("history")));

    assertThat(run(new CheckCommand(), dir.toString())).isEqualTo(ExitCodes.RED);
    assertThat(dir.resolve("report.json")).exists();
  }

  private static void begin(Path history) {
    History.begin(
        history,
        new RunInfo(
            1,
            7,
            "kill",
            0,
            List.of(RunInfo.TopicPlan.of("t", 1, 0)),
            List.of(0),
            CheckLimits.DEFAULTS,
            "funes-chaos run kill --seed 7"));
  }

  @Test
  void rejectsADirectoryWithoutAHistory() {
    assertThat(run(new CheckCommand(), dir.toString())).isEqualTo(ExitCodes.RUN_FAILED);
    assertThat(err.toString()).contains("is not a history: it has no run.json");
    assertThat(Files.exists(dir.resolve("report.json"))).isFalse();
  }

  @Test
  void rejectsInvalidSendCounts() {
    for (String sends : List.of("0", "-1", "many", "1G", "99999999999999M")) {
      assertThat(run(new IdempotenceCommand(), "--sends", sends))
          .as(sends)
          .isEqualTo(ExitCodes.USAGE);
    }
    assertThat(run(new IdempotenceCommand(), "--producers", "65")).isEqualTo(ExitCodes.USAGE);
    assertThat(err.toString())
        .contains(
            "--sends: '1G' is not a positive number such as 10M", "--producers must be 1 to 64");
  }
}
