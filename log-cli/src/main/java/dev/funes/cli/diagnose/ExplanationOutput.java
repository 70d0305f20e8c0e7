package dev.funes.cli.diagnose;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.client.Explanation;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;

/** Prints an explanation as text or JSON. */
final class ExplanationOutput {
  private ExplanationOutput() {}

  static void print(Explanation explanation, PrintWriter out) {
    String separator = "";
    for (PrintedFinding item : items(explanation)) {
      out.print(separator);
      separator = System.lineSeparator();
      int indent = item.label().length();
      ParagraphPrinter.print(item.label(), item.text(), out);
      printFigures(indent + 2, item.figures(), out);
      item.printAdvice(indent, out);
    }
    if (!explanation.figures().isEmpty()) {
      out.println();
      printFigures(0, PrintedFinding.Value.of(explanation.figures()), out);
    }
    out.flush();
  }

  private static void printFigures(
      int indent, List<PrintedFinding.Value> figures, PrintWriter out) {
    int width = figures.stream().mapToInt(each -> each.name().length()).max().orElse(0);
    for (PrintedFinding.Value figure : figures) {
      String padding = " ".repeat(width - figure.name().length() + 2);
      out.println(" ".repeat(indent) + figure.name() + padding + figure.printed());
    }
  }

  static void write(Explanation explanation, JsonGenerator json) throws IOException {
    json.writeStringField("severity", PrintedFinding.name(explanation.severity()));
    json.writeStringField("summary", explanation.summary());
    PrintedFinding.write("findings", items(explanation), json);
    PrintedFinding.Value.write(PrintedFinding.Value.of(explanation.figures()), json);
  }

  private static List<PrintedFinding> items(Explanation explanation) {
    return explanation.findings().stream().map(PrintedFinding::of).toList();
  }
}
