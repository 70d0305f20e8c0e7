package dev.funes.cli.queue;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.DryRunOption;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Terminal;
import dev.funes.client.QueueAdmin;
import dev.funes.client.QueueFigures;
import dev.funes.client.QueuePosition;
import dev.funes.client.SendBack;
import dev.funes.client.SentBack;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "redrive",
    description = {
      "Deliver dead letters again, or discard them.",
      "A redriven record starts with a delivery count of 0. It is not appended again, so other readers of the topic do not see it twice.",
      "Dead letters that were forwarded to another queue need --from or --to-source. They are appended again; an interruption can repeat one, but loses none."
    },
    footer = {
      "%nExamples:",
      "  funes queue redrive jobs",
      "  funes queue redrive jobs 0:17 0:42",
      "  funes queue redrive jobs --from failed",
      "  funes queue redrive failed --to-source",
      "  funes queue redrive jobs --discard --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class RedriveCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;
  @Mixin private DryRunOption dryRun;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The queue.")
  private String name;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "PARTITION:OFFSET",
      description = "The dead letters. Default: all.")
  private List<String> positions = new ArrayList<>();

  @Option(
      names = "--discard",
      description = "Remove the dead letters instead. Asks for confirmation.")
  private boolean discard;

  @Option(
      names = "--from",
      paramLabel = "QUEUE",
      description =
          "Take back the dead letters that were forwarded to this queue. Positions refer to it.")
  private @Nullable String from;

  @Option(
      names = "--to-source",
      description =
          "Send the dead letters that were forwarded to QUEUE back to the queues in which they died.")
  private boolean toSource;

  @Option(
      names = "--allow-shared-topic",
      description = "Send them back also to a topic whose other readers then get them again.")
  private boolean allowSharedTopic;

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    List<QueuePosition> chosen =
        positions.stream().map(RedriveCommand::position).distinct().toList();
    if (Stream.of(discard, toSource, from != null).filter(given -> given).count() > 1) {
      throw new IllegalArgumentException("use only one of --discard, --from and --to-source");
    }
    if (dryRun.isSet()) {
      return dryRun.report(
          format.value(), QueueActions.call(connection, name, queues -> preview(queues, chosen)));
    }
    if (toSource || from != null) {
      return sendBack(chosen);
    }
    if (allowSharedTopic) {
      throw new IllegalArgumentException("--allow-shared-topic requires --from or --to-source");
    }
    if (discard && !yes) {
      QueueActions.confirm(
          spec,
          "discarding dead letters",
          name,
          "This removes %s of queue '%s'."
              .formatted(
                  chosen.isEmpty()
                      ? "all dead letters"
                      : QueueActions.count(chosen.size(), "dead letter"),
                  name));
    }
    long count = QueueActions.call(connection, name, queues -> redrive(queues, chosen));
    if (count == 0 && !chosen.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "queue '%s' has no dead letter at the given positions".formatted(name),
          "funes queue dead-letters " + name,
          null);
    }
    print(count);
    if (count == 0 && !discard) {
      spec.commandLine()
          .getErr()
          .println(
              "note: dead letters that were forwarded to another queue need --from or --to-source");
    }
    return ExitCode.OK;
  }

  private int sendBack(List<QueuePosition> chosen) {
    SendBack all = from == null ? SendBack.from(name) : SendBack.from(from).withSource(name);
    SendBack selection =
        (chosen.isEmpty() ? all : all.withPositions(chosen))
            .withSharedTopicAllowed(allowSharedTopic);
    SentBack result = QueueActions.call(connection, name, queues -> queues.sendBack(selection));
    print(result.count());
    String problem = result.problem();
    if (problem != null) {
      throw new CommandFailure(
          ExitCode.FAILED, "dead letters may remain: " + Terminal.printable(problem));
    }
    if (result.count() < chosen.size()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "no such dead letter waits at %d of the positions"
              .formatted(chosen.size() - result.count()));
    }
    return ExitCode.OK;
  }

  private String preview(QueueAdmin queues, List<QueuePosition> chosen) {
    String holder = from == null ? name : from;
    QueueFigures figures = queues.describe(holder).summary().figures();
    boolean sendsBack = toSource || from != null;
    long count =
        Math.min(
            chosen.isEmpty() ? Long.MAX_VALUE : chosen.size(),
            sendsBack ? figures.ready() : figures.dead());
    return "%s %s%s of queue %s"
        .formatted(
            sendsBack ? "send back" : discard ? "discard" : "redrive",
            sendsBack || !chosen.isEmpty() ? "up to " : "",
            QueueActions.count(count, "dead letter"),
            holder);
  }

  private void print(long count) {
    QueueActions.print(
        spec,
        format,
        "%s %s of queue %s"
            .formatted(
                discard ? "discarded" : "redrove", QueueActions.count(count, "dead letter"), name),
        json -> {
          json.writeStringField("name", name);
          json.writeNumberField(discard ? "discarded" : "redriven", count);
        });
  }

  private long redrive(QueueAdmin queues, List<QueuePosition> chosen) {
    if (discard) {
      return chosen.isEmpty()
          ? queues.discardDeadLetters(name)
          : queues.discardDeadLetters(name, chosen);
    }
    return chosen.isEmpty() ? queues.redrive(name) : queues.redrive(name, chosen);
  }

  static QueuePosition position(String text) {
    if (!text.matches("[0-9]{1,9}:[0-9]{1,18}")) {
      throw new IllegalArgumentException("'" + text + "' is not PARTITION:OFFSET, such as 0:17");
    }
    int colon = text.indexOf(':');
    return new QueuePosition(
        Integer.parseInt(text.substring(0, colon)), Long.parseLong(text.substring(colon + 1)));
  }
}
