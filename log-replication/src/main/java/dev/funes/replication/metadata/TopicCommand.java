package dev.funes.replication.metadata;

import dev.funes.log.LogSettings;
import dev.funes.replication.command.Wire;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The topic commands that require {@link dev.funes.cluster.FeatureLevel#KAFKA}. A command that has
 * a topic id changes nothing if the name now belongs to another topic.
 */
sealed interface TopicCommand extends MetadataCommand {
  byte CREATE = 20;
  byte GROW = 21;
  byte CONFIGURE = 22;
  byte DELETE = 23;

  /** Creates a topic with configs, in one step. */
  record CreateConfiguredTopic(CreateTopic create, Map<String, String> configs)
      implements TopicCommand {}

  record GrowTopic(String name, long topicId, int partitionCount, int partitionsMax)
      implements TopicCommand {}

  /**
   * Sets some configs and removes others.
   *
   * @param defaults what a removed setting returns to; part of the command, so that a build with
   *     other defaults applies it the same way
   */
  record ConfigureTopic(
      String name, long topicId, Map<String, String> set, List<String> remove, LogSettings defaults)
      implements TopicCommand {}

  record DeleteTopicById(String name, long topicId) implements TopicCommand {}

  @Override
  default ByteBuffer encode() {
    return switch (this) {
      case CreateConfiguredTopic(CreateTopic create, Map<String, String> configs) -> {
        int bytes = Wire.SETTINGS_BYTES + 2 * Integer.BYTES + configsBytes(configs);
        ByteBuffer out = start(CREATE, create.name(), bytes);
        Wire.putSettings(out, create.settings());
        out.putInt(create.partitionCount()).putInt(create.partitionsMax());
        putConfigs(out, configs);
        yield out.flip();
      }
      case GrowTopic(String name, long topicId, int count, int max) ->
          start(GROW, name, Long.BYTES + 2 * Integer.BYTES)
              .putLong(topicId)
              .putInt(count)
              .putInt(max)
              .flip();
      case ConfigureTopic(String name, long topicId, var set, var remove, var defaults) -> {
        int bytes = Long.BYTES + configsBytes(set) + Integer.BYTES + Wire.SETTINGS_BYTES;
        bytes += remove.stream().mapToInt(Wire::stringBytes).sum();
        ByteBuffer out = start(CONFIGURE, name, bytes).putLong(topicId);
        putConfigs(out, set);
        out.putInt(remove.size());
        remove.forEach(key -> Wire.putString(out, key));
        Wire.putSettings(out, defaults);
        yield out.flip();
      }
      case DeleteTopicById(String name, long topicId) ->
          start(DELETE, name, Long.BYTES).putLong(topicId).flip();
    };
  }

  /** Reads the body of a command; null if the type is not one of these. */
  static @Nullable TopicCommand decode(byte type, ByteBuffer in) {
    return switch (type) {
      case CREATE -> new CreateConfiguredTopic(MetadataCommand.readCreate(in), readConfigs(in));
      case GROW ->
          new GrowTopic(Wire.readString(in), Wire.readLong(in), Wire.readInt(in), Wire.readInt(in));
      case CONFIGURE ->
          new ConfigureTopic(
              Wire.readString(in),
              Wire.readLong(in),
              readConfigs(in),
              Stream.generate(() -> Wire.readString(in))
                  .limit(Wire.readCount(in, Short.BYTES))
                  .toList(),
              Wire.readSettings(in));
      case DELETE -> new DeleteTopicById(Wire.readString(in), Wire.readLong(in));
      default -> null;
    };
  }

  private static ByteBuffer start(byte type, String name, int restBytes) {
    ByteBuffer out = MetadataCommand.header(type, Wire.stringBytes(name) + restBytes);
    Wire.putString(out, name);
    return out;
  }

  static int configsBytes(Map<String, String> configs) {
    return Integer.BYTES
        + configs.entrySet().stream()
            .mapToInt(each -> Wire.stringBytes(each.getKey()) + Wire.stringBytes(each.getValue()))
            .sum();
  }

  /** Writes {@code [count:i32]}, then the key and value of each config, ordered by key. */
  static void putConfigs(ByteBuffer out, Map<String, String> configs) {
    out.putInt(configs.size());
    new TreeMap<>(configs)
        .forEach(
            (key, value) -> {
              Wire.putString(out, key);
              Wire.putString(out, value);
            });
  }

  static Map<String, String> readConfigs(ByteBuffer in) {
    Map<String, String> configs = new HashMap<>();
    for (int left = Wire.readCount(in, 2 * Short.BYTES); left > 0; left--) {
      configs.put(Wire.readString(in), Wire.readString(in));
    }
    return configs;
  }
}
