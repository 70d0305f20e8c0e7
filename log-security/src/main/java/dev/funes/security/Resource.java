package dev.funes.security;

/** One topic, one consumer group, or the cluster. */
public record Resource(ResourceType type, String name) {
  public static final Resource CLUSTER = new Resource(ResourceType.CLUSTER, "cluster");

  public static Resource topic(String name) {
    return new Resource(ResourceType.TOPIC, name);
  }

  public static Resource group(String name) {
    return new Resource(ResourceType.GROUP, name);
  }
}
