package dev.funes.mqtt.session;

import dev.funes.mqtt.message.MqttTopicFilter;

/**
 * A subscription to {@code $share} or {@code $queue}, which a session stores as a note.
 *
 * @param qos 0 or 1, because a queue delivers at least once
 * @param identifier 0 for none
 */
record SharedSubscriptionOptions(
    MqttTopicFilter.OfQueue filter, int qos, boolean keepsRetainedFlag, int identifier) {
  String toNote() {
    return "%d %b %d %s".formatted(qos, keepsRetainedFlag, identifier, filter.text());
  }

  /** The end of the note, which does not depend on the options. */
  String noteSuffix() {
    return " " + filter.text();
  }

  static SharedSubscriptionOptions ofNote(String note) {
    String[] parts = note.split(" ", 4);
    return new SharedSubscriptionOptions(
        (MqttTopicFilter.OfQueue) MqttTopicFilter.parse(parts[3]),
        Integer.parseInt(parts[0]),
        Boolean.parseBoolean(parts[1]),
        Integer.parseInt(parts[2]));
  }
}
