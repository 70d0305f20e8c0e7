package dev.funes.security;

/** The kinds of resources that access rules protect. */
public enum ResourceType {
  CLUSTER,
  TOPIC,
  GROUP,
  /** The name under which a producer runs transactions. */
  TRANSACTIONAL_ID,
  /** A subject of the schema registry. */
  SUBJECT,
  /** The MQTT topics that match a filter. See {@link MqttTopicAccess}. */
  MQTT_TOPIC
}
