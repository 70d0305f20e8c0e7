package dev.funes.cli.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.SizeFormat;
import dev.funes.client.PartitionMove;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

/** Prints the moves of partitions between Raft groups. */
final class PartitionMovePrinter {
  private PartitionMovePrinter() {}

  /**
   * Prints moves that were planned, started, completed or cancelled.
   *
   * @param outcome the summary line of the table format
   * @param done whether the change is complete, as opposed to requested or planned
   */
  static void print(
      PrintWriter out,
      OutputFormat format,
      String outcome,
      boolean done,
      List<PartitionMove> moves) {
    ChangeResult.print(
        out, format, done, json -> write(moves, false, json), () -> print(out, outcome, moves));
  }

  static void print(PrintWriter out, String outcome, List<PartitionMove> moves) {
    out.println(outcome);
    if (!moves.isEmpty()) {
      TextTable table = new TextTable("PARTITION", "FROM RAFT GROUP", "TO RAFT GROUP", "SIZE");
      moves.forEach(move -> table.row(name(move), move.from(), move.to(), size(move)));
      table.print(out);
    }
    out.flush();
  }

  static void write(List<PartitionMove> moves, boolean withProgress, JsonGenerator json)
      throws IOException {
    json.writeArrayFieldStart("partitionMoves");
    for (PartitionMove move : moves) {
      json.writeStartObject();
      json.writeStringField("topic", move.partition().topic());
      json.writeNumberField("partition", move.partition().partition());
      json.writeNumberField("fromRaftGroup", move.from());
      json.writeNumberField("toRaftGroup", move.to());
      JsonOut.number("totalBytes", move.totalBytes(), json);
      if (withProgress) {
        json.writeStringField("phase", phase(move));
        json.writeNumberField("copiedBytes", move.copiedBytes());
        json.writeStringField("problem", move.problem());
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  static String name(PartitionMove move) {
    String topic = move.partition().topic();
    return (topic.isEmpty() ? "(hidden)" : topic) + ":" + move.partition().partition();
  }

  static String phase(PartitionMove move) {
    return move.phase().name().toLowerCase(Locale.ROOT);
  }

  static String size(PartitionMove move) {
    Long bytes = move.totalBytes();
    return bytes == null ? "-" : SizeFormat.print(bytes);
  }

  static String count(List<PartitionMove> moves) {
    return moves.size() + (moves.size() == 1 ? " partition" : " partitions");
  }
}
