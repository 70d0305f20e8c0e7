package dev.funes.cli.diagnose;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.client.Severity;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The results of {@code funes doctor}. */
record DoctorReport(List<Section> nodes) {

  record Section(int nodeId, String address, List<PrintedFinding> checks) {}

  Severity severity() {
    return checks()
        .map(PrintedFinding::severity)
        .max(Comparator.naturalOrder())
        .orElse(Severity.OK);
  }

  private Stream<PrintedFinding> checks() {
    return nodes.stream().flatMap(node -> node.checks.stream());
  }

  void print(PrintWriter out) {
    for (Section node : nodes) {
      out.println("node %d at %s".formatted(node.nodeId, node.address));
      for (PrintedFinding check : node.checks) {
        String prefix = "  %s%-13s ".formatted(check.label(), check.code());
        ParagraphPrinter.print(prefix, check.text(), out);
        check.printAdvice(prefix.length(), out);
      }
      out.println();
    }
    out.println(count(Severity.PROBLEM) + ", " + count(Severity.WARNING));
    out.flush();
  }

  private String count(Severity severity) {
    long count = checks().filter(check -> check.severity() == severity).count();
    return count + " " + PrintedFinding.name(severity) + (count == 1 ? "" : "s");
  }

  void write(JsonGenerator json) throws IOException {
    json.writeStringField("severity", PrintedFinding.name(severity()));
    json.writeArrayFieldStart("nodes");
    for (Section node : nodes) {
      json.writeStartObject();
      json.writeNumberField("nodeId", node.nodeId);
      json.writeStringField("address", node.address);
      PrintedFinding.write("checks", node.checks, json);
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
