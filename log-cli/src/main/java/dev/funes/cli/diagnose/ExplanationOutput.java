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
    for (Item item : items(explanation)) {
      out.print(separator);
      separator = System.lineSeparator();
      int indent = item.label().length();
      Paragraph.print(item.label(), item.text(), out);
      printFigures(indent + 2, item.figures(), out);
      item.printAdvice(indent, out);
    }
    if (!explanation.figures().isEmpty()) {
      out.println();
      printFigures(0, Item.Value.of(explanation.figures()), out);
    }
    out.flush();
  }

  private static void printFigures(int indent, List<Item.Value> figures, PrintWriter out) {
    int width = figures.stream().mapToInt(each -> each.name().length()).max().orElse(0);
    for (Item.Value figure : figures) {
      String padding = " ".repeat(width - figure.name().length() + 2);
      out.println(" ".repeat(indent) + figure.name() + padding + figure.printed());
    }
  }

  static void write(Explanation explanation, JsonGenerator json) throws IOException {
    json.writeStringField("severity", Item.name(explanation.severity()));
    json.writeStringField("summary", explanation.summary());
    Item.write("findings", items(explanation), json);
    Item.Value.write(Item.Value.of(explanation.figures()), json);
  }

  private static List<Item> items(Explanation explanation) {
    return explanation.findings().stream().map(Item::of).toList();
  }
}
