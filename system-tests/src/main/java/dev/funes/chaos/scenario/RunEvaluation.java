package dev.funes.chaos.scenario;

import dev.funes.chaos.check.CheckReport;
import dev.funes.chaos.check.Checks;
import dev.funes.chaos.check.ExitCodes;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.History;
import dev.funes.chaos.timeline.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The end of a run: its verdicts, its timeline, and the removal of its data. */
final class RunEvaluation {
  private RunEvaluation() {}

  /** Runs the checks, and writes and prints their results. */
  static CheckReport evaluate(RunPlan plan, RunJournal journal, Path history) throws IOException {
    History loaded = History.load(history);
    CheckReport report = Checks.all().run(loaded);
    report.write(plan.directory().resolve("report.json"));
    Path picture = plan.directory().resolve("timeline.html");
    Timeline.write(loaded, report, picture);
    journal.print("\n" + report.text().stripTrailing());
    journal.print(
        "history:  " + history + "\ntimeline: " + picture + "\nrepeat:   " + plan.repeat());
    String run = plan.scenario().name() + " seed " + plan.seed();
    journal.print(
        switch (report.exitCode()) {
          case ExitCodes.GREEN -> "GREEN " + run;
          case ExitCodes.WAITS_NOT_EVALUATED -> "NOT EVALUATED " + run + ": " + report.red();
          default -> "RED " + run + ": " + report.red();
        });
    if (report.exitCode() != ExitCodes.RED && !plan.keepData()) {
      removeDisks(plan);
    }
    return report;
  }

  /** Deletes the data of a run that found no violation. */
  static void removeDisks(RunPlan plan) throws IOException {
    for (String name : List.of("cluster/objects", "cluster/restored")) {
      Shell.run("rm", "-rf", "--one-file-system", plan.directory().resolve(name).toString());
    }
    try (Stream<Path> nodes = Files.list(plan.directory().resolve("cluster/nodes"))) {
      for (Path node : nodes.toList()) {
        Shell.run(
            "rm",
            "-rf",
            "--one-file-system",
            node.resolve("disk").toString(),
            node.resolve("disk.img").toString());
      }
    }
  }
}
