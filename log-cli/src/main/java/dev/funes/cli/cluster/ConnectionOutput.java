package dev.funes.cli.cluster;

import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.format.SizeFormat;
import dev.funes.client.ConnectionInfo;
import java.io.PrintWriter;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Prints connections as a table or as JSON. */
final class ConnectionOutput {
  private static final int TABLE_ROWS_MAX = 1_000;
  private static final int SOFTWARE_LENGTH_MAX = 40;

  private ConnectionOutput() {}

  static void printTable(List<ConnectionInfo> connections, PrintWriter out, PrintWriter err) {
    TextTable table =
        new TextTable("ID", "NODE", "PROTOCOL", "ADDRESS", "USER", "CONNECTED", "NAME", "SOFTWARE");
    for (ConnectionInfo each :
        connections.subList(0, Math.min(connections.size(), TABLE_ROWS_MAX))) {
      String software = each.software();
      table.row(
          each.id(),
          each.node(),
          each.protocol(),
          each.address(),
          cell(each.user()),
          each.connected().truncatedTo(ChronoUnit.SECONDS),
          cell(each.name()),
          cell(
              software.length() > SOFTWARE_LENGTH_MAX
                  ? software.substring(0, SOFTWARE_LENGTH_MAX) + "..."
                  : software));
    }
    table.print(out);
    if (connections.size() > TABLE_ROWS_MAX) {
      err.println(
          SizeFormat.count(connections.size()) + " connections match; list all with -f json");
    }
  }

  static void printJson(ConnectionInfo connection, PrintWriter out) {
    JsonOut.print(
        out,
        json -> {
          json.writeStringField("id", connection.id());
          json.writeNumberField("node", connection.node());
          json.writeStringField("protocol", connection.protocol());
          json.writeStringField("address", connection.address());
          json.writeStringField("user", connection.user());
          json.writeStringField("name", connection.name());
          json.writeStringField("software", connection.software());
          json.writeBooleanField("tls", connection.usesTls());
          json.writeNumberField("connectedMillis", connection.connected().toEpochMilli());
        });
  }

  private static String cell(String text) {
    return text.isEmpty() ? "-" : Terminal.printable(text);
  }
}
