package dev.funes.mqtt.message;

import dev.funes.gateway.GatewayException;
import dev.funes.gateway.SessionSpec;
import dev.funes.mqtt.wire.MqttException;
import dev.funes.mqtt.wire.ReasonCode;
import java.util.List;

/** A valid topic filter. */
public sealed interface MqttTopicFilter {
  /** Matches the messages of the topic exchange, by a pattern in the gateway's MQTT dialect. */
  record Plain(String pattern) implements MqttTopicFilter {}

  /** Consumes a queue. */
  sealed interface OfQueue extends MqttTopicFilter {
    /** The filter as the client wrote it. */
    String text();

    String queue();
  }

  /** {@code $queue/NAME}. */
  record Named(String text, String queue) implements OfQueue {}

  /** {@code $share/GROUP/FILTER}, whose queue is bound to the topic exchange. */
  record Shared(String text, String queue, String bindingKey) implements OfQueue {
    /** A binding that starts with a wildcard also matches keys that MQTT hides from wildcards. */
    public boolean hides(String routingKey) {
      String first = bindingKey.split("\\.", 2)[0];
      return routingKey.startsWith("$") && (first.equals("*") || first.equals("#"));
    }
  }

  /** Throws an {@link MqttException} if the filter is invalid. */
  static MqttTopicFilter parse(String text) {
    String problem = MqttTopicNames.problem(text);
    if (problem != null) {
      throw invalid(text, problem);
    }
    if (text.startsWith(MqttTopicNames.QUEUE)) {
      if (MqttTopicNames.hasWildcard(text)) {
        throw invalid(text, "names a queue, so it must not contain + or #");
      }
      return new Named(text, text.substring(MqttTopicNames.QUEUE.length()));
    }
    requireWildcards(text);
    return text.startsWith(MqttTopicNames.SHARE)
        ? shared(text)
        : new Plain(MqttTopicNames.swap(text));
  }

  private static Shared shared(String text) {
    String name = text.substring(MqttTopicNames.SHARE.length());
    String[] parts = name.split("/", 2);
    if (parts.length < 2
        || parts[0].isEmpty()
        || parts[1].isEmpty()
        || MqttTopicNames.hasWildcard(parts[0])) {
      throw invalid(text, "must have the form $share/GROUP/FILTER, without + or # in the group");
    }
    if (List.of(parts[1].split("/", -1)).contains("*")) {
      throw invalid(text, "is shared, so it must not have the level *");
    }
    if (parts[1].startsWith(MqttTopicNames.QUEUE)) {
      throw invalid(text, "must not share a queue: all subscribers of $queue/NAME already do");
    }
    return new Shared(text, "mqtt.share." + name, MqttTopicNames.swap(parts[1]).replace('+', '*'));
  }

  private static void requireWildcards(String text) {
    String[] levels = text.split("/", -1);
    int wildcards = 0;
    for (int i = 0; i < levels.length; i++) {
      if (levels[i].equals("+") || (levels[i].equals("#") && i == levels.length - 1)) {
        wildcards++;
      } else if (MqttTopicNames.hasWildcard(levels[i])) {
        throw invalid(text, "may have + only as a whole level, and # only as the whole last level");
      }
    }
    if (wildcards > SessionSpec.WILDCARDS_MAX) {
      throw invalid(text, "must not have more than " + SessionSpec.WILDCARDS_MAX + " wildcards");
    }
  }

  private static MqttException invalid(String text, String problem) {
    return ReasonCode.TOPIC_FILTER_INVALID.error(
        "the topic filter '%s' %s".formatted(GatewayException.shown(text), problem));
  }
}
