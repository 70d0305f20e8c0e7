package dev.funes.cli.queue;

import dev.funes.cli.console.Table;
import dev.funes.cli.console.Terminal;
import dev.funes.cli.format.Sizes;
import dev.funes.cli.format.Times;
import dev.funes.cli.format.Utf8;
import dev.funes.client.QueueDescription;
import dev.funes.client.QueueFigures;
import dev.funes.client.QueueInfo;
import dev.funes.client.QueuePartition;
import dev.funes.client.QueueSummary;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints queues for people. */
final class QueueTables {
  private static final int EXCERPT_CHARACTERS = 40;

  private QueueTables() {}

  static void printList(List<QueueSummary> queues, PrintWriter out) {
    Table table =
        new Table("QUEUE", "TOPIC", "READY", "LEASED", "DELAYED", "DEAD", "OLDEST", "CONSUMERS");
    for (QueueSummary queue : queues) {
      QueueFigures figures = queue.figures();
      table.row(
          queue.info().name() + (queue.incomplete() ? "*" : ""),
          queue.info().topic(),
          Sizes.count(figures.ready()),
          Sizes.count(figures.leased()),
          Sizes.count(figures.delayed()),
          Sizes.count(figures.dead()),
          age(figures),
          queue.consumerCount());
    }
    table.print(out);
    if (queues.stream().anyMatch(QueueSummary::incomplete)) {
      out.println("* a partition did not respond, so the figures are incomplete");
    }
    out.flush();
  }

  static void printDetails(QueueDescription queue, PrintWriter out) {
    QueueInfo info = queue.summary().info();
    QueueFigures total = queue.summary().figures();
    out.println("queue:    " + info.name());
    out.println("topic:    " + info.topic() + (info.ownsTopic() ? " (created for the queue)" : ""));
    out.println("settings: " + Terminal.printable(SettingOptions.describe(info.settings())));
    out.println(
        "records:  %s ready, %s leased, %s delayed, %s dead%s"
            .formatted(
                Sizes.count(total.ready()),
                Sizes.count(total.leased()),
                Sizes.count(total.delayed()),
                Sizes.count(total.dead()),
                queue.summary().incomplete() ? " (incomplete)" : ""));
    out.println(
        "totals:   %s delivered, %s acknowledged, %s dead, %s removed before they were settled"
            .formatted(
                Sizes.count(total.deliveredTotal()),
                Sizes.count(total.ackedTotal()),
                Sizes.count(total.deadTotal()),
                Sizes.count(total.lostTotal())));
    if (!total.droppedTotal().isEmpty()) {
      out.println(
          total.droppedTotal().entrySet().stream()
              .map(each -> Sizes.count(each.getValue()) + " " + Terminal.printable(each.getKey()))
              .collect(Collectors.joining(", ", "dropped:  ", "")));
    }
    if (total.behindTransaction() > 0) {
      out.println(
          "waiting:  "
              + Sizes.count(total.behindTransaction())
              + " in or behind an open transaction");
    }
    out.println();
    printPartitions(queue.partitions(), out);
    if (!queue.consumers().isEmpty()) {
      out.println();
      Table table = new Table("CONSUMER", "LEASED", "STATE");
      queue
          .consumers()
          .forEach(
              each ->
                  table.row(
                      Terminal.printable(each.id()),
                      Sizes.count(each.leased()),
                      each.active() ? "active" : "standby"));
      table.print(out);
    }
    out.flush();
  }

  private static void printPartitions(List<QueuePartition> partitions, PrintWriter out) {
    Table table =
        new Table(
            "PARTITION",
            "LEADER",
            "NEXT",
            "END",
            "READY",
            "LEASED",
            "DELAYED",
            "DEAD",
            "OLDEST",
            "RETAINED");
    List<String> notes = new ArrayList<>();
    for (QueuePartition each : partitions) {
      QueueFigures figures = each.figures();
      table.row(
          each.partition(),
          each.leaderNodeId() > 0 ? each.leaderNodeId() : "-",
          each.nextOffset(),
          each.endOffset(),
          Sizes.count(figures.ready()),
          Sizes.count(figures.leased()),
          Sizes.count(figures.delayed()),
          Sizes.count(figures.dead()),
          age(figures),
          Sizes.print(figures.retainedBytes()));
      if (each.problem() != null) {
        notes.add("partition %d: %s".formatted(each.partition(), each.problem()));
      }
      if (each.blockingKey() != null) {
        notes.add(
            "partition %d: the records of key '%s' block all other keys"
                .formatted(each.partition(), excerpt(each.blockingKey())));
      }
    }
    table.print(out);
    notes.forEach(note -> out.println(Terminal.printable(note)));
  }

  private static String age(QueueFigures figures) {
    return figures.oldestAge().isZero()
        ? "-"
        : Times.printDuration(figures.oldestAge().toSeconds() * 1_000);
  }

  static String excerpt(byte @Nullable [] bytes) {
    if (bytes == null) {
      return "-";
    }
    return Utf8.isValid(bytes)
        ? excerpt(new String(bytes, StandardCharsets.UTF_8))
        : "(binary, " + Sizes.print(bytes.length) + ")";
  }

  static String excerpt(String text) {
    return Terminal.printable(
        text.length() <= EXCERPT_CHARACTERS
            ? text
            : text.substring(0, EXCERPT_CHARACTERS - 3) + "...");
  }
}
