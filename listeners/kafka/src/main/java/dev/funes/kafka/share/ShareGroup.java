package dev.funes.kafka.share;

import dev.funes.proto.v1.QueueSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the catalog stores for a group id.
 *
 * @param exists false until the group is first used, and after it is deleted. Its configs can be
 *     set before, and outlive it
 * @param configs the explicit values, by key
 */
record ShareGroup(String id, boolean exists, Map<String, String> configs) {
  private static final String EXISTS = "exists";

  ShareGroup {
    configs = Map.copyOf(configs);
  }

  static ShareGroup absent(String id) {
    return new ShareGroup(id, false, Map.of());
  }

  /** Reads the result of {@link #encode}. */
  static ShareGroup decode(String id, String text) {
    Map<String, String> lines = new HashMap<>();
    text.lines().map(line -> line.split("=", 2)).forEach(pair -> lines.put(pair[0], pair[1]));
    return new ShareGroup(id, Boolean.parseBoolean(lines.remove(EXISTS)), lines);
  }

  /** One {@code key=value} on each line. No valid value has a line break. */
  String encode() {
    StringBuilder text = new StringBuilder(EXISTS + "=" + exists + "\n");
    new TreeMap<>(configs).forEach((key, value) -> text.append(key + "=" + value + "\n"));
    return text.toString();
  }

  String value(GroupConfig config) {
    return configs.getOrDefault(config.key(), config.defaultValue());
  }

  /** The settings of the queues that the group creates. */
  QueueSettings queueSettings() {
    return QueueSettings.newBuilder()
        .setLeaseMillis(Long.parseLong(value(GroupConfig.LOCK_DURATION)))
        .setDeliveriesMax(Integer.parseInt(value(GroupConfig.DELIVERY_LIMIT)))
        .build();
  }

  ShareGroup withExists(boolean now) {
    return new ShareGroup(id, now, configs);
  }
}
