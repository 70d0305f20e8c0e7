package dev.funes.http.monitoring;

import static dev.funes.http.monitoring.MonitoringFiles.find;

import dev.funes.http.monitoring.MonitoringFiles.Query;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds the metrics, labels and label values in a query that a scrape does not have. */
final class QueryCheck {
  private static final Set<String> ADDED_BY_PROMETHEUS = Set.of("job", "instance");
  private static final Pattern SELECTOR = Pattern.compile("(funes_\\w+)(\\{[^}]*})?");

  private QueryCheck() {}

  static List<String> problems(Query query, Scrape scrape) {
    List<String> problems = new ArrayList<>();
    Set<String> available = new HashSet<>(ADDED_BY_PROMETHEUS);
    for (MatchResult selector : SELECTOR.matcher(query.expression()).results().toList()) {
      String name = selector.group(1);
      String matchers = String.valueOf(selector.group(2));
      Map<String, String> fixed = new HashMap<>(Scrape.labels(matchers));
      fixed.keySet().removeAll(ADDED_BY_PROMETHEUS);
      Set<String> labels = new HashSet<>(scrape.labelNames(name));
      labels.addAll(ADDED_BY_PROMETHEUS);
      if (scrape.select(name, fixed).isEmpty()
          || !labels.containsAll(find("(\\w+)[=!]", matchers))) {
        problems.add("no series matches " + selector.group());
      }
      available.addAll(labels);
    }
    for (String label : resultLabels(query)) {
      if (!available.contains(label)) {
        problems.add("no label " + label + " in " + query.expression());
      }
    }
    return problems;
  }

  private static List<String> resultLabels(Query query) {
    List<String> labels =
        new ArrayList<>(find("\\{\\{ ?(?:\\$labels\\.)?(\\w+)", query.template()));
    for (String list : find("\\b(?:by|on|group_left) \\(([^)]*)\\)", query.expression())) {
      labels.addAll(find("(\\w+)", list));
    }
    return labels;
  }
}
