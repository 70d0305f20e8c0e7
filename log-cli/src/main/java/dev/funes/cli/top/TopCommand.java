package dev.funes.cli.top;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Invocation;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Activity;
import dev.funes.client.Admin;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code funes top}. */
@Command(
    name = "top",
    description = "Show the rates and the lag of the cluster, live.",
    footer = {
      "%nKeys: t sorts the topics, g sorts the groups, q quits.",
      "Without a terminal, or with --once or -f json, it prints one snapshot.",
      "%nExamples:",
      "  funes top",
      "  funes top --once",
      "  funes top -f json"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class TopCommand implements Callable<Integer> {
  private static final int FIRST_SAMPLE_TRIES = 25;
  private static final int FIRST_SAMPLE_PAUSE_MILLIS = 200;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

  @Option(names = "--once", description = "Print one snapshot of all topics and groups, and exit.")
  private boolean once;

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    if (isLive()) {
      // Without the messages about waiting, which would be written across the screen.
      try (Admin admin = Admin.open(connection.config().build());
          ActivityPoller feed = ActivityPoller.start(admin.activity(), firstSample(admin))) {
        return LiveView.run(feed, out);
      }
    }
    try (Admin admin = connection.admin()) {
      Activity activity = firstSample(admin);
      switch (format.value()) {
        case JSON -> JsonOut.print(out, json -> ActivityJson.write(activity, json));
        case TABLE -> ScreenLayout.snapshot(activity).forEach(out::println);
      }
    }
    out.flush();
    return ExitCode.OK;
  }

  private boolean isLive() {
    return !once
        && format.value() == OutputFormat.TABLE
        && Terminal.onBothEnds()
        && !Invocation.of(spec).environment().getOrDefault("TERM", "dumb").equals("dumb");
  }

  /** A node takes its first sample about a second after it starts. */
  private static Activity firstSample(Admin admin) throws InterruptedException {
    for (int i = 0; i < FIRST_SAMPLE_TRIES; i++) {
      Activity activity = admin.activity().latest();
      if (activity.timeMillis() > 0) {
        return activity;
      }
      Thread.sleep(FIRST_SAMPLE_PAUSE_MILLIS);
    }
    throw new CommandFailure(ExitCode.UNREACHABLE, "the node has not taken a sample yet");
  }
}
