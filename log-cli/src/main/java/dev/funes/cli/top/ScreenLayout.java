package dev.funes.cli.top;

import dev.funes.cli.common.Terminal;
import dev.funes.cli.format.TimeFormat;
import dev.funes.client.Activity;
import dev.funes.client.ActivityRates;
import dev.funes.client.NodeActivity;
import dev.funes.client.TopicActivity;
import dev.funes.units.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lays out a sample as lines of text. */
final class ScreenLayout {
  /** How a line is emphasized. */
  enum Style {
    PLAIN,
    TITLE,
    HEADING,
    WARNING,
    HINT
  }

  /** One line, without control characters. */
  record Line(String text, Style style) {}

  private static final Line BLANK = new Line("", Style.PLAIN);

  private final @Nullable Function<SparklineSeries, String> sparklines;
  private final TopTables tables;
  private int topicOrder;
  private int groupOrder;

  /**
   * @param sparklines null for a screen without them
   */
  ScreenLayout(@Nullable Function<SparklineSeries, String> sparklines) {
    this.sparklines = sparklines;
    this.tables = new TopTables(sparklines);
  }

  /** All nodes, topics and groups, at any width. */
  static List<String> snapshot(Activity activity) {
    ScreenLayout screen = new ScreenLayout(null);
    List<Line> lines = screen.summary(activity, "");
    screen.addTables(lines, activity, Integer.MAX_VALUE, Integer.MAX_VALUE);
    return lines.stream().map(Line::text).toList();
  }

  void nextTopicOrder() {
    topicOrder = (topicOrder + 1) % RowOrder.OF_TOPICS.size();
  }

  void nextGroupOrder() {
    groupOrder = (groupOrder + 1) % RowOrder.OF_GROUPS.size();
  }

  /** Exactly as many lines as the window has, and none wider. */
  List<Line> frame(Activity activity, String staleness, int width, int height) {
    List<Line> lines = summary(activity, staleness);
    addTables(lines, activity, width, height - 1);
    while (lines.size() < height - 1) {
      lines.add(BLANK);
    }
    String keys =
        "q quit   t topics by %s   g groups by %s"
            .formatted(
                RowOrder.OF_TOPICS.get(topicOrder).name(),
                RowOrder.OF_GROUPS.get(groupOrder).name());
    lines.add(Math.max(1, height - 1), new Line(keys, Style.HINT));
    return lines.stream()
        .limit(height)
        .map(line -> new Line(TerminalCells.cut(line.text, width), line.style))
        .toList();
  }

  private List<Line> summary(Activity activity, String staleness) {
    List<Line> lines = new ArrayList<>();
    if (!staleness.isEmpty()) {
      lines.add(new Line(Terminal.printable(staleness), Style.WARNING));
    }
    List<NodeActivity> nodes = activity.nodes();
    long up = nodes.stream().filter(NodeActivity::isReachable).count();
    String title =
        TimeFormat.printTimestamp(activity.timeMillis() / 1_000 * 1_000)
            + (nodes.isEmpty() ? "" : "   nodes up: " + up + " of " + nodes.size())
            + ("   topics: " + Amounts.count(activity.topics().size()))
            + ("   groups: " + Amounts.count(activity.groups().size()));
    lines.add(new Line(title, up < nodes.size() ? Style.WARNING : Style.TITLE));
    ActivityRates rates = activity.rates();
    if (rates == null) {
      lines.add(
          new Line(
              "The figures of the cluster and its nodes need DESCRIBE on the cluster.",
              Style.HINT));
    } else {
      String latency = "p99 " + TopTables.duration(GroupRow.orNaN(activity.produceP99Millis()));
      String errors = TopTables.number(rates.errors()) + " errors/s";
      lines.add(
          flow(
              "In ",
              rates.producedRecords(),
              rates.producedBytes(),
              SparklineSeries.Kind.CLUSTER_PRODUCED,
              latency));
      lines.add(
          flow(
              "Out",
              rates.fetchedRecords(),
              rates.fetchedBytes(),
              SparklineSeries.Kind.CLUSTER_FETCHED,
              errors));
    }
    if (activity.areRatesPartial()) {
      lines.add(
          new Line("The rates lack the traffic of a node that did not report.", Style.WARNING));
    }
    return lines;
  }

  private Line flow(
      String label, double records, double bytes, SparklineSeries.Kind trend, String more) {
    String sparkline =
        sparklines == null ? "" : sparklines.apply(new SparklineSeries(trend, "")) + "  ";
    return new Line(
        "%s %9s records/s %10s/s  %s%s"
            .formatted(label, TopTables.number(records), TopTables.bytes(bytes), sparkline, more),
        Style.PLAIN);
  }

  /** Topics and groups share the height, and each gets what the other does not need. */
  private void addTables(List<Line> lines, Activity activity, int width, int height) {
    List<NodeActivity> nodes = activity.nodes();
    List<TopicActivity> topics = RowOrder.OF_TOPICS.get(topicOrder).sort(activity.topics());
    List<GroupRow> groups =
        RowOrder.OF_GROUPS
            .get(groupOrder)
            .sort(activity.groups().stream().map(GroupRow::of).toList());
    int leastForOthers = Math.min(height(topics), 4) + Math.min(height(groups), 4);
    if (!nodes.isEmpty() && height - lines.size() - leastForOthers >= height(nodes)) {
      addTable(lines, tables.nodes(), nodes, width, height(nodes));
    }
    int left = height - lines.size();
    int forGroups = Math.min(height(groups), Math.max(left / 2, left - height(topics)));
    addTable(lines, tables.topics(), topics, width, left - forGroups);
    addTable(lines, tables.groups(), groups, width, height - lines.size());
  }

  /** A blank line, the headings and the rows. */
  private static int height(List<?> rows) {
    return 2 + rows.size();
  }

  private static <T> void addTable(
      List<Line> lines, FittedTable<T> grid, List<T> rows, int width, int height) {
    int room = height - 2;
    if (room < Math.min(1, rows.size())) {
      return;
    }
    int shown = rows.size() <= room ? rows.size() : Math.max(1, room - 1);
    List<String> texts = grid.lines(rows.subList(0, shown), width);
    lines.add(BLANK);
    lines.add(new Line(texts.getFirst(), Style.HEADING));
    texts.stream().skip(1).forEach(text -> lines.add(new Line(text, Style.PLAIN)));
    if (shown < rows.size() && shown < room) {
      lines.add(new Line("and " + Amounts.count(rows.size() - shown) + " more", Style.HINT));
    }
  }
}
