package dev.funes.cli.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.TextTable;
import dev.funes.client.RaftGroupMove;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;

/** Prints the moves of Raft groups between nodes. */
final class ReplicaMovePrinter {
  private ReplicaMovePrinter() {}

  /**
   * Prints planned or completed moves.
   *
   * @param outcome the summary line of the table format
   * @param done whether the change is complete, as opposed to requested or planned
   */
  static void print(
      PrintWriter out,
      OutputFormat format,
      String outcome,
      boolean done,
      List<RaftGroupMove> moves) {
    ChangeResult.print(
        out, format, done, json -> write(moves, json), () -> print(out, outcome, moves));
  }

  static void print(PrintWriter out, String outcome, List<RaftGroupMove> moves) {
    out.println(outcome);
    if (!moves.isEmpty()) {
      TextTable table = new TextTable("RAFT GROUP", "FROM", "TO", "MOVES");
      for (RaftGroupMove move : moves) {
        table.row(
            move.raftGroup(),
            move.addsRaftGroup() ? "-" : ids(move.from()),
            ids(move.to()),
            move.addsRaftGroup() ? "new" : move.movesData() ? "data" : "leader");
      }
      table.print(out);
    }
    out.flush();
  }

  static void write(List<RaftGroupMove> moves, JsonGenerator json) throws IOException {
    json.writeArrayFieldStart("moves");
    for (RaftGroupMove move : moves) {
      json.writeStartObject();
      json.writeNumberField("raftGroup", move.raftGroup());
      ClusterJson.writeIds("from", move.from(), json);
      ClusterJson.writeIds("to", move.to(), json);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  static String ids(List<Integer> nodes) {
    return nodes.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  static String count(List<RaftGroupMove> moves) {
    long added = moves.stream().filter(RaftGroupMove::addsRaftGroup).count();
    long moved = moves.size() - added;
    String text = moved + (moved == 1 ? " move" : " moves");
    return added == 0 ? text : text + " and add " + raftGroups(added);
  }

  static String raftGroups(long count) {
    return count + (count == 1 ? " data raft group" : " data raft groups");
  }
}
