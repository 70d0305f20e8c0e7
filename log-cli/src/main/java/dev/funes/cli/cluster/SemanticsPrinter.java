package dev.funes.cli.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.EnumChoices;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextTable;
import dev.funes.client.SemanticsInfo;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;

/** Prints the objects for which the legacy and the current semantics differ. */
final class SemanticsPrinter {
  private SemanticsPrinter() {}

  static void print(List<SemanticsInfo> objects, PrintWriter out) {
    TextTable table = new TextTable("KIND", "NAME", "SEMANTICS");
    for (SemanticsInfo each : objects) {
      table.row(
          EnumChoices.word(each.object().kind()),
          Terminal.printable(each.object().name()),
          EnumChoices.word(each.semantics()) + (each.undecided() ? " (undecided)" : ""));
    }
    table.print(out);
  }

  static void write(List<SemanticsInfo> objects, JsonGenerator json) throws IOException {
    json.writeArrayFieldStart("semanticsList");
    for (SemanticsInfo each : objects) {
      json.writeStartObject();
      json.writeStringField("kind", EnumChoices.word(each.object().kind()));
      json.writeStringField("name", each.object().name());
      json.writeStringField("semantics", EnumChoices.word(each.semantics()));
      json.writeBooleanField("undecided", each.undecided());
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
