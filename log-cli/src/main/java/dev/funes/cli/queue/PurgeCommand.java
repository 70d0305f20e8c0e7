package dev.funes.cli.queue;

import dev.funes.client.ProposedChange;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
    name = "purge",
    description = {
      "Skip every record of a queue that is ready or delayed.",
      "The records stay in the topic until retention removes them. Leased records and dead letters are not affected.",
      "Without --yes, the command asks you to type the queue name."
    },
    footer = {"%nExamples:", "  funes queue purge jobs", "  funes queue purge jobs --yes"})
final class PurgeCommand extends QueueDeletion {
  @Override
  ProposedChange change() {
    return ProposedChange.purgeQueue(name);
  }

  @Override
  void confirm() throws IOException {
    QueueActions.confirm(
        spec,
        "purging a queue",
        name,
        "This skips all waiting records of queue '%s'.".formatted(name));
  }

  @Override
  void delete() {
    long count = QueueActions.call(connection, name, queues -> queues.purge(name));
    QueueActions.print(
        spec,
        format,
        "purged %s from queue %s".formatted(QueueActions.count(count, "record"), name),
        json -> {
          json.writeStringField("name", name);
          json.writeNumberField("purged", count);
        });
  }
}
