package dev.funes.http.monitoring;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.Yaml;

/** Reads the dashboard, the alert rules and the reference from the repository. */
final class MonitoringFiles {
  private static final Path REPOSITORY = Path.of("../..");
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern METRIC_ROW =
      Pattern.compile("(?m)^\\| `(funes_\\w+)` \\| (\\w+) \\|([^|]*)\\|");

  /**
   * A PromQL expression.
   *
   * @param template the legend or summary, which may name labels of the result
   */
  record Query(String expression, String template) {}

  record DocumentedMetric(String name, String type, Set<String> labels) {}

  private MonitoringFiles() {}

  static List<Query> dashboardQueries() throws IOException {
    JsonNode dashboard = JSON.readTree(read("deploy/monitoring/dashboard.json"));
    List<Query> queries = new ArrayList<>();
    for (JsonNode target : dashboard.findParents("expr")) {
      queries.add(new Query(target.get("expr").asText(), target.path("legendFormat").asText()));
    }
    for (JsonNode variable : dashboard.at("/templating/list")) {
      if (variable.get("type").asText().equals("query")) {
        String query = variable.get("query").asText();
        queries.add(new Query(query, query.replaceAll(".*, (\\w+)\\)", "{{$1}}")));
      }
    }
    return queries;
  }

  static List<Query> alertQueries() throws IOException {
    return alerts().stream()
        .map(rule -> new Query(rule.get("expr").asText(), rule.get("annotations").toString()))
        .toList();
  }

  static List<JsonNode> alerts() throws IOException {
    Object rules = new Yaml().load(read("deploy/monitoring/alerts.yaml"));
    return JSON.<JsonNode>valueToTree(rules).findParents("alert");
  }

  static List<DocumentedMetric> documentedMetrics() throws IOException {
    return METRIC_ROW
        .matcher(reference())
        .results()
        .map(row ->
            new DocumentedMetric(
                row.group(1), row.group(2), Set.copyOf(find("`(\\w+)`", row.group(3)))))
        .toList();
  }

  static String reference() throws IOException {
    return read("docs/reference/metrics.md")
        + read("docs/operations/monitoring.md")
        + read("docs/operations/alerts.md");
  }

  /** Returns the first group of every match. */
  static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }

  static String read(String path) throws IOException {
    return Files.readString(REPOSITORY.resolve(path));
  }
}
