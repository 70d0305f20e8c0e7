package dev.funes.cli.queue;

import dev.funes.cli.common.ClientNames;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.WatchOptions;
import dev.funes.client.Admin;
import dev.funes.client.QueueSummary;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "list",
    aliases = "ls",
    description = {"List queues with their depth, age and dead letters."},
    footer = {
      "%nExamples:",
      "  funes queue list",
      "  funes queue list --topic orders --watch",
      "  funes queue list --vhost shop",
      "  funes queue list -f json | jq 'select(.dead > 0) | .name'"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class QueueListCommand implements Callable<Integer>, ClientNames.HostFilter {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private WatchOptions watch;
  @Mixin private FormatOption format;

  @Option(
      names = {"-t", "--topic"},
      paramLabel = "TOPIC",
      description = "List only the queues that read this topic.")
  private String topic = "";

  @Override
  public Integer call() throws InterruptedException {
    try (Admin admin = connection.admin()) {
      return watch.run(spec, format, () -> print(admin.queues().list(topic)));
    }
  }

  private void print(List<QueueSummary> all) {
    ClientNames names = ClientNames.of(spec);
    List<QueueSummary> queues =
        all.stream()
            .filter(queue ->
                !names.hasVirtualHost()
                    || ClientQueueName.of(queue.info()).virtualHost().equals(names.virtualHost()))
            .toList();
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON ->
          queues.forEach(queue -> JsonOut.print(out, json -> QueueJson.write(queue, json)));
      case TABLE -> QueueTables.printList(queues, out);
    }
    if (queues.isEmpty() && !watch.isOn()) {
      Hints.say(spec, "funes queue create NAME");
    }
  }
}
