package dev.funes.cli.queue;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.QueueSuggestions;
import dev.funes.cli.common.WatchOptions;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.QueueDescription;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "describe",
    description = {
      "Show the settings, figures, partitions and consumers of a queue.",
      "Records that the queue has not read yet count as ready, even if they turn out to be delayed or not to match the filter."
    },
    footer = {
      "%nExamples:",
      "  funes queue describe jobs",
      "  funes queue describe jobs --watch",
      "  funes queue describe jobs -f json | jq .ready"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class QueueDescribeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private WatchOptions watch;
  @Mixin private FormatOption format;

  @Parameters(index = "0", paramLabel = "QUEUE", description = "The queue.")
  private String name;

  @Override
  public Integer call() throws InterruptedException {
    try (Admin admin = connection.admin()) {
      try {
        return watch.run(spec, format, () -> print(admin.queues().describe(name)));
      } catch (FunesException e) {
        throw QueueSuggestions.explain(admin, name, e);
      }
    }
  }

  private void print(QueueDescription queue) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON -> JsonOut.print(out, json -> QueueJson.write(queue, json));
      case TABLE -> QueueTables.printDetails(queue, out);
    }
  }
}
