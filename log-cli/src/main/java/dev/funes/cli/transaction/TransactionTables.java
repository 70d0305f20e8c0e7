package dev.funes.cli.transaction;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;

import dev.funes.cli.common.LagFormat;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.TopicPartition;
import dev.funes.client.TransactionDetails;
import dev.funes.client.TransactionInfo;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/** Prints transactions as text. */
final class TransactionTables {
  private TransactionTables() {}

  static void printList(List<TransactionInfo> transactions, PrintWriter out) {
    TextTable table = new TextTable("ID", "STATE", "NUMBER", "STARTED", "OPEN-FOR", "TIMEOUT");
    for (TransactionInfo each : transactions) {
      table.row(
          Terminal.printable(each.transactionalId()),
          state(each),
          each.number(),
          started(each),
          openFor(each),
          timeout(each));
    }
    table.print(out);
  }

  static void printDetails(TransactionDetails details, PrintWriter out) {
    TransactionInfo info = details.info();
    out.println(
        "transactional id %s: producer id %d, epoch %d, timeout %s, coordinator node %d"
            .formatted(
                Terminal.printable(info.transactionalId()),
                info.producerId(),
                info.producerEpoch(),
                timeout(info),
                info.coordinatorId()));
    if (info.startTime().isEmpty()) {
      out.println("no transaction has begun since the producer was initialized");
    } else {
      out.println(
          "transaction %d: %s, started %s%s"
              .formatted(
                  info.number(),
                  state(info),
                  started(info),
                  info.openFor().isPresent() ? " (" + openFor(info) + " ago)" : ""));
    }
    if (!details.groups().isEmpty()) {
      out.println("consumer groups: " + Terminal.printable(String.join(", ", details.groups())));
    }
    if (!details.queues().isEmpty()) {
      out.println("queues: " + String.join(", ", details.queues()));
    }
    if (!details.partitions().isEmpty()) {
      out.println();
      printPartitions(details.partitions(), out);
    }
    out.flush();
  }

  private static void printPartitions(List<TopicPartition> partitions, PrintWriter out) {
    TextTable table = new TextTable("TOPIC", "PARTITIONS");
    partitions.stream()
        .collect(
            groupingBy(
                TopicPartition::topic,
                TreeMap::new,
                mapping(each -> Integer.toString(each.partition()), joining(","))))
        .forEach((topic, numbers) -> table.row(topic, numbers));
    table.print(out);
  }

  private static String state(TransactionInfo info) {
    return TransactionJson.word(info.state())
        + info.abortReason().map(reason -> " (" + TransactionJson.word(reason) + ")").orElse("");
  }

  private static String started(TransactionInfo info) {
    return info.startTime().map(time -> TimeFormat.printTimestamp(time.toEpochMilli())).orElse("-");
  }

  private static String openFor(TransactionInfo info) {
    return LagFormat.duration(info.openFor().map(Duration::toMillis).orElse(null));
  }

  private static String timeout(TransactionInfo info) {
    return TimeFormat.printDuration(info.timeout().toMillis());
  }
}
