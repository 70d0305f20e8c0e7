package dev.funes.security;

/** A topic, a consumer group, a transactional id, a subject, an MQTT topic, or the cluster. */
public record Resource(ResourceType type, String name) {
  public static final Resource CLUSTER = new Resource(ResourceType.CLUSTER, "cluster");

  public static Resource topic(String name) {
    return new Resource(ResourceType.TOPIC, name);
  }

  public static Resource transactionalId(String id) {
    return new Resource(ResourceType.TRANSACTIONAL_ID, id);
  }

  public static Resource subject(String name) {
    return new Resource(ResourceType.SUBJECT, name);
  }

  public static Resource mqttTopic(String name) {
    return new Resource(ResourceType.MQTT_TOPIC, name);
  }

  public static Resource group(String name) {
    return new Resource(ResourceType.GROUP, name);
  }
}
