package dev.funes.client;

import com.google.protobuf.TextFormat;
import dev.funes.proto.v1.GetActivityHistoryResponse;
import dev.funes.proto.v1.Series;
import java.util.List;

/**
 * The samples of up to 15 minutes, two seconds apart.
 *
 * <p>The cluster, a node and a topic have the series {@code producedRecords}, {@code
 * producedBytes}, {@code fetchedRecords}, {@code fetchedBytes} and {@code errors}, each per second.
 * The cluster and a node also have {@code produceP99Millis}. The cluster, a topic and a group have
 * {@code lagRecords}. A group also has {@code lagMillis} and {@code committedRecords}.
 */
public final class ActivityHistory {
  private final GetActivityHistoryResponse message;

  ActivityHistory(GetActivityHistoryResponse message) {
    this.message = message;
  }

  /** The time of each sample, oldest first. */
  public List<Long> timeMillis() {
    return message.getTimeMillisList();
  }

  public List<String> seriesNames() {
    return message.getSeriesList().stream().map(Series::getName).toList();
  }

  /** One value per sample, NaN where it is unknown. Empty if there is no such series. */
  public List<Double> series(String name) {
    return message.getSeriesList().stream()
        .filter(series -> series.getName().equals(name))
        .findFirst()
        .map(Series::getValuesList)
        .orElse(List.of());
  }

  @Override
  public String toString() {
    return "ActivityHistory["
        + TextFormat.printer().emittingSingleLine(true).printToString(message)
        + "]";
  }
}
