package dev.funes.cli.diagnose;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.Figure;
import dev.funes.client.Finding;
import dev.funes.client.Severity;
import dev.funes.units.Amounts;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

/** A finding as the commands print it, whether a node or this process has made it. */
record PrintedFinding(
    Severity severity, String code, String text, String advice, List<Value> figures) {

  record Value(String name, double value, String unit) {
    static List<Value> of(List<Figure> figures) {
      return figures.stream()
          .map(each -> new Value(each.name(), each.value(), each.unit()))
          .toList();
    }

    String printed() {
      return switch (unit) {
        case "bytes" -> Amounts.bytes(Math.round(value));
        case "ms" -> Amounts.duration(value);
        case "records" -> Amounts.number(value) + (value == 1 ? " record" : " records");
        default -> (Amounts.number(value) + " " + unit).strip();
      };
    }

    static void write(List<Value> values, JsonGenerator json) throws IOException {
      json.writeArrayFieldStart("figures");
      for (Value each : values) {
        json.writeStartObject();
        json.writeStringField("name", each.name);
        if (each.value == Math.rint(each.value)) {
          json.writeNumberField("value", (long) each.value);
        } else {
          json.writeNumberField("value", each.value);
        }
        json.writeStringField("unit", each.unit);
        json.writeEndObject();
      }
      json.writeEndArray();
    }
  }

  static PrintedFinding of(Finding finding) {
    return new PrintedFinding(
        finding.severity(),
        finding.code(),
        finding.text(),
        finding.advice(),
        Value.of(finding.figures()));
  }

  static PrintedFinding of(dev.funes.proto.v1.Finding finding) {
    Severity severity =
        switch (finding.getSeverity()) {
          case SEVERITY_OK -> Severity.OK;
          case SEVERITY_WARNING -> Severity.WARNING;
          case SEVERITY_PROBLEM, UNRECOGNIZED -> Severity.PROBLEM;
        };
    List<Value> figures =
        finding.getFiguresList().stream()
            .map(each -> new Value(each.getName(), each.getValue(), each.getUnit()))
            .toList();
    return new PrintedFinding(
        severity, finding.getCode(), finding.getText(), finding.getAdvice(), figures);
  }

  /** The severity as a column. Only a problem is in upper case, so that it stands out. */
  String label() {
    return "%-9s".formatted(severity == Severity.PROBLEM ? severity.name() : name(severity));
  }

  void printAdvice(int indent, PrintWriter out) {
    if (!advice.isEmpty()) {
      ParagraphPrinter.print(" ".repeat(indent) + "Fix: ", advice, out);
    }
  }

  static String name(Severity severity) {
    return severity.name().toLowerCase(Locale.ROOT);
  }

  static int exitCode(Severity severity) {
    return severity == Severity.PROBLEM ? ExitCode.UNHEALTHY : ExitCode.OK;
  }

  static void write(String field, List<PrintedFinding> items, JsonGenerator json)
      throws IOException {
    json.writeArrayFieldStart(field);
    for (PrintedFinding item : items) {
      json.writeStartObject();
      json.writeStringField("severity", name(item.severity));
      json.writeStringField("code", item.code);
      json.writeStringField("text", item.text);
      json.writeStringField("advice", item.advice.isEmpty() ? null : item.advice);
      Value.write(item.figures, json);
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
