package dev.funes.cli.diagnose;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.client.Explanation;
import dev.funes.client.Figure;
import dev.funes.client.Finding;
import dev.funes.client.Severity;
import dev.funes.units.Amounts;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Prints an explanation as text or JSON. */
final class ExplanationOutput {
  private ExplanationOutput() {}

  static void print(Explanation explanation, PrintWriter out) {
    for (Finding finding : explanation.findings()) {
      Paragraph.print("%-9s".formatted(label(finding.severity())), finding.text(), out);
      String indent = " ".repeat(9);
      if (!finding.figures().isEmpty()) {
        Paragraph.print(
            indent,
            finding.figures().stream()
                .map(each -> each.name() + ": " + value(each))
                .collect(Collectors.joining("; ")),
            out);
      }
      if (!finding.advice().isEmpty()) {
        Paragraph.print(indent + "Fix: ", finding.advice(), out);
      }
      out.println();
    }
    int width =
        explanation.figures().stream().mapToInt(each -> each.name().length()).max().orElse(0);
    for (Figure figure : explanation.figures()) {
      out.println(figure.name() + " ".repeat(width - figure.name().length() + 2) + value(figure));
    }
    out.flush();
  }

  /** Only a problem is in upper case, so that it stands out. */
  static String label(Severity severity) {
    return severity == Severity.PROBLEM ? severity.name() : name(severity);
  }

  static String name(Severity severity) {
    return severity.name().toLowerCase(Locale.ROOT);
  }

  private static String value(Figure figure) {
    return switch (figure.unit()) {
      case "bytes" -> Amounts.bytes(Math.round(figure.value()));
      case "ms" -> Amounts.duration(figure.value());
      default -> (Amounts.number(figure.value()) + " " + figure.unit()).strip();
    };
  }

  static void write(Explanation explanation, JsonGenerator json) throws IOException {
    json.writeStringField("severity", name(explanation.severity()));
    json.writeStringField("summary", explanation.summary());
    json.writeArrayFieldStart("findings");
    for (Finding finding : explanation.findings()) {
      json.writeStartObject();
      write(finding, json);
      json.writeEndObject();
    }
    json.writeEndArray();
    write(explanation.figures(), json);
  }

  static void write(Finding finding, JsonGenerator json) throws IOException {
    json.writeStringField("severity", name(finding.severity()));
    json.writeStringField("code", finding.code());
    json.writeStringField("text", finding.text());
    json.writeStringField("advice", finding.advice().isEmpty() ? null : finding.advice());
    write(finding.figures(), json);
  }

  private static void write(List<Figure> figures, JsonGenerator json) throws IOException {
    json.writeArrayFieldStart("figures");
    for (Figure figure : figures) {
      json.writeStartObject();
      json.writeStringField("name", figure.name());
      if (figure.value() == Math.rint(figure.value())) {
        json.writeNumberField("value", (long) figure.value());
      } else {
        json.writeNumberField("value", figure.value());
      }
      json.writeStringField("unit", figure.unit());
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
