package dev.funes.cli.top;

import dev.funes.client.TopicActivity;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** One way to sort rows: by a figure, largest first, and then by name as the rows arrive. */
record Order<T>(String name, ToDoubleFunction<T> figure) {
  static final List<Order<TopicActivity>> OF_TOPICS =
      List.of(
          new Order<>(
              "traffic", topic -> topic.rates().producedRecords() + topic.rates().fetchedRecords()),
          new Order<>(
              "bytes", topic -> topic.rates().producedBytes() + topic.rates().fetchedBytes()),
          new Order<>("errors", topic -> topic.rates().errors()),
          new Order<>("size", topic -> GroupRow.orNaN(topic.sizeBytes())),
          new Order<>("name", _ -> 0));

  static final List<Order<GroupRow>> OF_GROUPS =
      List.of(
          new Order<>("lag", GroupRow::lagRecords),
          new Order<>("lag time", GroupRow::lagMillis),
          new Order<>("name", _ -> 0));

  /** Unknown figures come first, because they point to a problem. */
  List<T> sort(List<T> rows) {
    return rows.stream().sorted(Comparator.comparingDouble(figure).reversed()).toList();
  }
}
