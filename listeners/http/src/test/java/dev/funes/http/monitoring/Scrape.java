package dev.funes.http.monitoring;

import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The parsed text of one or more scrapes.
 *
 * @param types the type of each metric family
 */
record Scrape(Map<String, String> types, List<Series> series) {
  private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (\\S+) (\\S+)$");
  private static final Pattern SERIES = Pattern.compile("(?m)^(\\w+)(\\{.*})? (\\S+)$");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

  record Series(String name, Map<String, String> labels, double value) {}

  static Scrape parse(String text) {
    return new Scrape(
        TYPE.matcher(text)
            .results()
            .collect(toMap(type -> type.group(1), type -> type.group(2), (first, _) -> first)),
        SERIES
            .matcher(text)
            .results()
            .map(line ->
                new Series(
                    line.group(1),
                    labels(String.valueOf(line.group(2))),
                    Double.parseDouble(line.group(3))))
            .toList());
  }

  /** Returns the pairs {@code name="value"} in a series or a selector. */
  static Map<String, String> labels(String text) {
    return LABEL
        .matcher(text)
        .results()
        .collect(toMap(pair -> pair.group(1), pair -> pair.group(2)));
  }

  List<Series> select(String name, Map<String, String> labels) {
    return series.stream()
        .filter(each -> each.name().equals(name))
        .filter(each -> each.labels().entrySet().containsAll(labels.entrySet()))
        .toList();
  }

  double sum(String name, Map<String, String> labels) {
    return select(name, labels).stream().mapToDouble(Series::value).sum();
  }

  double sum(String name) {
    return sum(name, Map.of());
  }

  Set<String> labelNames(String name) {
    return select(name, Map.of()).stream()
        .flatMap(each -> each.labels().keySet().stream())
        .collect(toSet());
  }
}
