package dev.funes.cli.queue;

import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.SizeFormat;
import dev.funes.cli.format.TimeFormat;
import dev.funes.cli.format.Utf8Detector;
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
    TextTable table =
        new TextTable(
            "QUEUE", "TOPIC", "READY", "LEASED", "DELAYED", "DEAD", "OLDEST", "CONSUMERS");
    for (QueueSummary queue : queues) {
      QueueFigures figures = queue.figures();
      table.row(
          ClientQueueName.of(queue.info()).shown()
              + (queue.info().isStream() ? " (stream)" : "")
              + (queue.incomplete() ? "*" : ""),
          queue.info().topic(),
          SizeFormat.count(figures.ready()),
          SizeFormat.count(figures.leased()),
          SizeFormat.count(figures.delayed()),
          SizeFormat.count(figures.dead()),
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
    String known = ClientQueueName.of(info).shown();
    if (!known.equals(info.name())) {
      out.println("declared: " + known);
    }
    out.println("topic:    " + info.topic() + (info.ownsTopic() ? " (created for the queue)" : ""));
    if (info.isStream()) {
      out.println("type:     stream; 'funes topic describe' shows its retention");
    } else {
      out.println("settings: " + Terminal.printable(QueueSettingOptions.describe(info.settings())));
    }
    out.println(
        "records:  %s ready%s, %s leased, %s delayed, %s dead%s"
            .formatted(
                SizeFormat.count(total.ready()),
                total.readyBytes() > 0 ? " (" + SizeFormat.print(total.readyBytes()) + ")" : "",
                SizeFormat.count(total.leased()),
                SizeFormat.count(total.delayed()),
                SizeFormat.count(total.dead()),
                queue.summary().incomplete() ? " (incomplete)" : ""));
    out.println(
        "totals:   %s delivered, %s acknowledged, %s dead, %s removed before they were settled"
            .formatted(
                SizeFormat.count(total.deliveredTotal()),
                SizeFormat.count(total.ackedTotal()),
                SizeFormat.count(total.deadTotal()),
                SizeFormat.count(total.lostTotal())));
    if (!total.droppedTotal().isEmpty()) {
      out.println(
          total.droppedTotal().entrySet().stream()
              .map(each ->
                  SizeFormat.count(each.getValue()) + " " + Terminal.printable(each.getKey()))
              .collect(Collectors.joining(", ", "dropped:  ", "")));
    }
    if (total.behindTransaction() > 0) {
      out.println(
          "waiting:  "
              + SizeFormat.count(total.behindTransaction())
              + " in or behind an open transaction");
    }
    PolicyOutput.print(info.policies(), "queue", out);
    out.println();
    printPartitions(queue.partitions(), out);
    ConsumerOutput.print(queue, out);
    out.flush();
  }

  private static void printPartitions(List<QueuePartition> partitions, PrintWriter out) {
    TextTable table =
        new TextTable(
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
          SizeFormat.count(figures.ready()),
          SizeFormat.count(figures.leased()),
          SizeFormat.count(figures.delayed()),
          SizeFormat.count(figures.dead()),
          age(figures),
          SizeFormat.print(figures.retainedBytes()));
      if (each.problem() != null) {
        notes.add("partition %d: %s".formatted(each.partition(), each.problem()));
      }
    }
    table.print(out);
    notes.forEach(note -> out.println(Terminal.printable(note)));
  }

  private static String age(QueueFigures figures) {
    return figures.oldestAge().isZero()
        ? "-"
        : TimeFormat.printDuration(figures.oldestAge().toSeconds() * 1_000);
  }

  static String excerpt(byte @Nullable [] bytes) {
    if (bytes == null) {
      return "-";
    }
    return Utf8Detector.isValid(bytes)
        ? excerpt(new String(bytes, StandardCharsets.UTF_8))
        : "(binary, " + SizeFormat.print(bytes.length) + ")";
  }

  static String excerpt(String text) {
    return Terminal.printable(
        text.length() <= EXCERPT_CHARACTERS
            ? text
            : text.substring(0, EXCERPT_CHARACTERS - 3) + "...");
  }
}
