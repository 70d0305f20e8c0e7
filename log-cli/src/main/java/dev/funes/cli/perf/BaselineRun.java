package dev.funes.cli.perf;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.InputFiles;
import dev.funes.cli.common.TextTable;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The result of an earlier run, for {@code --compare}.
 *
 * @param file the path as the user typed it
 */
record BaselineRun(String file, ComparableFigures figures) {
  /**
   * Reads the JSON output of a run.
   *
   * @throws CommandFailure if the file is not a result of this scenario
   */
  static BaselineRun read(Path file, String scenario) throws IOException {
    ComparableFigures figures;
    try (InputStream in = InputFiles.open(file)) {
      figures = ComparableFigures.parse(in);
    } catch (JsonProcessingException | CharConversionException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--compare: %s is not the output of 'funes perf -f json'".formatted(file),
          null,
          e);
    }
    String found = figures.words().get("scenario");
    if (!scenario.equals(found)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--compare: %s is %s; expected a result of perf %s"
              .formatted(
                  file,
                  found == null ? "not a perf result" : "a result of perf " + found,
                  scenario));
    }
    return new BaselineRun(file.toString(), figures);
  }

  /** Prints the comparison as a table. */
  void print(ComparableFigures now, PrintWriter out) {
    out.println();
    out.println(
        "compared with %s (started %s)"
            .formatted(file, figures.words().getOrDefault("started", "-")));
    TextTable table = new TextTable("FIGURE", "EARLIER", "NOW", "RATIO");
    forEachNumber(
        now,
        (name, comparison) ->
            table.row(
                name,
                print(comparison.earlier()),
                print(comparison.now()),
                comparison.earlier() == 0
                    ? "-"
                    : String.format(Locale.ROOT, "%.3f", comparison.ratio())));
    table.print(out);
    for (String name : differentSettings(now)) {
      out.println(
          "%s changed from %s to %s"
              .formatted(
                  name,
                  figures.settings().getOrDefault(name, "-"),
                  now.settings().getOrDefault(name, "-")));
    }
    out.flush();
  }

  private static String print(double number) {
    return number == Math.rint(number)
        ? String.format(Locale.ROOT, "%,.0f", number)
        : String.format(Locale.ROOT, "%,.3f", number);
  }

  /** Writes the comparison as a field of an open object. */
  void write(ComparableFigures now, JsonGenerator json) throws IOException {
    json.writeObjectFieldStart("compare");
    json.writeStringField("file", file);
    json.writeObjectFieldStart("figures");
    for (Map.Entry<String, Double> number : figures.numbers().entrySet()) {
      Double value = now.numbers().get(number.getKey());
      if (value != null) {
        Comparison comparison = new Comparison(number.getValue(), value);
        json.writeObjectFieldStart(number.getKey());
        json.writeNumberField("earlier", comparison.earlier());
        json.writeNumberField("now", comparison.now());
        if (comparison.earlier() != 0) {
          ResultJson.decimal("ratio", comparison.ratio(), json);
        }
        json.writeEndObject();
      }
    }
    json.writeEndObject();
    json.writeArrayFieldStart("different_settings");
    for (String name : differentSettings(now)) {
      json.writeString(name);
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private record Comparison(double earlier, double now) {
    double ratio() {
      return now / earlier;
    }
  }

  private void forEachNumber(ComparableFigures now, BiConsumer<String, Comparison> action) {
    figures
        .numbers()
        .forEach((name, earlier) -> {
          Double value = now.numbers().get(name);
          if (value != null) {
            action.accept(name, new Comparison(earlier, value));
          }
        });
  }

  private SortedSet<String> differentSettings(ComparableFigures now) {
    SortedSet<String> names = new TreeSet<>(figures.settings().keySet());
    names.addAll(now.settings().keySet());
    names.removeIf(name -> Objects.equals(figures.settings().get(name), now.settings().get(name)));
    return names;
  }
}
