package dev.funes.cli.top;

import dev.funes.client.TopicActivity;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** One way to sort rows: by a figure, largest first, and then by name as the rows arrive. */
record RowOrder<T>(String name, ToDoubleFunction<T> figure) {
  static final List<RowOrder<TopicActivity>> OF_TOPICS =
      List.of(
          new RowOrder<>(
              "traffic", topic -> topic.rates().producedRecords() + topic.rates().fetchedRecords()),
          new RowOrder<>(
              "bytes", topic -> topic.rates().producedBytes() + topic.rates().fetchedBytes()),
          new RowOrder<>("errors", topic -> topic.rates().errors()),
          new RowOrder<>("size", topic -> GroupRow.orNaN(topic.sizeBytes())),
          new RowOrder<>("name", _ -> 0));

  static final List<RowOrder<GroupRow>> OF_GROUPS =
      List.of(
          new RowOrder<>("lag", GroupRow::lagRecords),
          new RowOrder<>("lag time", GroupRow::lagMillis),
          new RowOrder<>("name", _ -> 0));

  /** Unknown figures come first, because they point to a problem. */
  List<T> sort(List<T> rows) {
    return rows.stream().sorted(Comparator.comparingDouble(figure).reversed()).toList();
  }
}
