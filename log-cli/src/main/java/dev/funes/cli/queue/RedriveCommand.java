package dev.funes.cli.queue;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.client.QueueAdmin;
import dev.funes.client.QueuePosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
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
      "A redriven record starts with a delivery count of 0. It is not appended again, so other readers of the topic do not see it twice."
    },
    footer = {
      "%nExamples:",
      "  funes queue redrive jobs",
      "  funes queue redrive jobs 0:17 0:42",
      "  funes queue redrive jobs --discard --yes"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class RedriveCommand implements Callable<Integer> {

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private FormatOption format;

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
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation. Required in scripts.")
  private boolean yes;

  @Override
  public Integer call() throws IOException {
    List<QueuePosition> chosen =
        positions.stream().map(RedriveCommand::position).distinct().toList();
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
    return ExitCode.OK;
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
