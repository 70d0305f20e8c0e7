package dev.funes.cli.top;

import dev.funes.client.ActivityRates;
import dev.funes.client.NodeActivity;
import dev.funes.client.TopicActivity;
import dev.funes.units.Amounts;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The columns of the tables of nodes, topics and groups. */
final class TopTables {
  private final @Nullable Function<SparklineSeries, String> sparklines;

  /**
   * @param sparklines null for tables without them
   */
  TopTables(@Nullable Function<SparklineSeries, String> sparklines) {
    this.sparklines = sparklines;
  }

  FittedTable<NodeActivity> nodes() {
    FittedTable<NodeActivity> grid =
        new FittedTable<>("NODE", node -> String.valueOf(node.nodeId()));
    grid.add("STATE", 0, 10, TopTables::state);
    grid.add("CONNS", 5, 4, node -> node.isReachable() ? Amounts.count(node.connections()) : "-");
    grid.add(
        "LED PARTS", 5, 1, node -> node.isReachable() ? Amounts.count(node.ledPartitions()) : "-");
    addRates(grid, NodeActivity::rates);
    grid.add("P99", 7, 5, node -> duration(GroupRow.orNaN(node.produceP99Millis())));
    addTrend(
        grid,
        "IN, LAST 40 S",
        node -> new SparklineSeries(SparklineSeries.Kind.NODE, String.valueOf(node.nodeId())));
    return grid;
  }

  FittedTable<TopicActivity> topics() {
    FittedTable<TopicActivity> grid = new FittedTable<>("TOPIC", TopicActivity::topic);
    grid.add("PARTS", 5, 0, topic -> Amounts.count(topic.partitionCount()));
    grid.add("RECORDS", 7, 1, topic -> number(GroupRow.orNaN(topic.recordCount())));
    grid.add("SIZE", 9, 5, topic -> bytes(GroupRow.orNaN(topic.sizeBytes())));
    addRates(grid, TopicActivity::rates);
    addTrend(
        grid,
        "IN, LAST 40 S",
        topic -> new SparklineSeries(SparklineSeries.Kind.TOPIC, topic.topic()));
    return grid;
  }

  FittedTable<GroupRow> groups() {
    FittedTable<GroupRow> grid = new FittedTable<>("GROUP", row -> row.group().group());
    grid.add("STATE", 0, 7, row -> row.group().state().name().toLowerCase(Locale.ROOT));
    grid.add("MEMBERS", 7, 2, row -> Amounts.count(row.group().memberCount()));
    grid.add("LAG", 7, 9, row -> row.hasOffsets() ? number(row.lagRecords()) : "-");
    grid.add("LAG TIME", 8, 8, row -> row.hasOffsets() ? duration(row.lagMillis()) : "-");
    grid.add("COMMITTED/S", 7, 3, row -> number(row.recordsPerSecond()));
    addTrend(
        grid,
        "LAG, LAST 40 S",
        row -> new SparklineSeries(SparklineSeries.Kind.GROUP, row.group().group()));
    return grid;
  }

  static String number(double value) {
    return Double.isNaN(value) ? "-" : Amounts.number(value);
  }

  static String bytes(double value) {
    return Double.isNaN(value) ? "-" : Amounts.bytes(Math.round(value));
  }

  static String duration(double millis) {
    return Double.isNaN(millis) ? "-" : Amounts.duration(millis);
  }

  private static <T> void addRates(
      FittedTable<T> grid, Function<T, @Nullable ActivityRates> rates) {
    grid.add("IN/S", 7, 9, row -> number(rate(rates.apply(row), ActivityRates::producedRecords)));
    grid.add(
        "BYTES IN/S", 10, 3, row -> bytes(rate(rates.apply(row), ActivityRates::producedBytes)));
    grid.add("OUT/S", 7, 8, row -> number(rate(rates.apply(row), ActivityRates::fetchedRecords)));
    grid.add(
        "BYTES OUT/S", 10, 2, row -> bytes(rate(rates.apply(row), ActivityRates::fetchedBytes)));
    grid.add("ERR/S", 5, 7, row -> number(rate(rates.apply(row), ActivityRates::errors)));
  }

  private static double rate(
      @Nullable ActivityRates rates, ToDoubleFunction<ActivityRates> figure) {
    return rates == null ? Double.NaN : figure.applyAsDouble(rates);
  }

  private <T> void addTrend(
      FittedTable<T> grid, String heading, Function<T, SparklineSeries> trend) {
    if (sparklines != null) {
      grid.add(heading, 0, 6, trend.andThen(sparklines));
    }
  }

  private static String state(NodeActivity node) {
    return node.isReachable() ? "up" : "DOWN";
  }
}
