package dev.funes.broker.metrics;

import dev.funes.security.Resource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Removes lines from a scrape in the Prometheus text format: the series of topics, groups and
 * queues that are not visible, and the maximum that Micrometer adds to every timer. Used for one
 * scrape.
 */
final class ScrapeFilter {
  private static final String TIMER_MAX = "_seconds_max";
  private static final int COMMENT_PREFIX_LENGTH = "# HELP ".length();

  private final Predicate<Resource> visible;
  private final Map<Resource, Boolean> decisions = new HashMap<>();

  private ScrapeFilter(Predicate<Resource> visible) {
    this.visible = visible;
  }

  static String apply(String scrape, Predicate<Resource> visible) {
    ScrapeFilter filter = new ScrapeFilter(visible);
    StringBuilder kept = new StringBuilder(scrape.length());
    // Not String.lines: a label value may contain a carriage return.
    for (String line : scrape.split("\n", -1)) {
      if (!line.isEmpty() && filter.keeps(line)) {
        kept.append(line).append('\n');
      }
    }
    return kept.toString();
  }

  private boolean keeps(String line) {
    boolean comment = line.startsWith("#");
    int end = comment ? COMMENT_PREFIX_LENGTH : 0;
    while (line.charAt(end) != ' ' && line.charAt(end) != '{') {
      end++;
    }
    if (line.startsWith(TIMER_MAX, end - TIMER_MAX.length())) {
      return false;
    }
    return comment || line.charAt(end) != '{' || labelsAreVisible(line, end + 1);
  }

  /** Reads pairs such as {@code name="value",} up to the closing brace. */
  private boolean labelsAreVisible(String line, int start) {
    int at = start;
    while (line.charAt(at) != '}') {
      int equals = line.indexOf('=', at);
      String name = line.substring(at, equals);
      StringBuilder value = new StringBuilder();
      for (at = equals + 2; line.charAt(at) != '"'; at++) {
        boolean escaped = line.charAt(at) == '\\';
        char next = line.charAt(escaped ? ++at : at);
        value.append(escaped && next == 'n' ? '\n' : next);
      }
      if (!isVisible(name, value.toString())) {
        return false;
      }
      at += line.charAt(at + 1) == ',' ? 2 : 1;
    }
    return true;
  }

  private boolean isVisible(String label, String value) {
    if (value.isEmpty()
        || !(label.equals("topic") || label.equals("group") || label.equals("queue"))) {
      return true;
    }
    Resource resource = label.equals("topic") ? Resource.topic(value) : Resource.group(value);
    return decisions.computeIfAbsent(resource, visible::test);
  }
}
