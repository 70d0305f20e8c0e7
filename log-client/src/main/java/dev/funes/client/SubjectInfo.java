package dev.funes.client;

import java.util.List;

/** A subject of the schema registry. Immutable. */
public final class SubjectInfo {
  private final dev.funes.proto.v1.Subject message;

  SubjectInfo(dev.funes.proto.v1.Subject message) {
    this.message = message;
  }

  /** Returns the name. */
  public String name() {
    return message.getName();
  }

  /** Returns the type of the latest version. */
  public SchemaType type() {
    return SchemaMessages.of(message.getType());
  }

  /** Returns the versions, oldest first. {@link SchemaAdmin#list} returns only the latest. */
  public List<SubjectVersion> versions() {
    return message.getVersionsList().stream().map(SubjectVersion::new).toList();
  }

  /** Returns the number of versions. */
  public int versionCount() {
    return message.getVersionCount();
  }

  /** Returns the mode that applies: the subject's own, or the default. */
  public Compatibility compatibility() {
    return SchemaMessages.of(message.getCompatibility());
  }

  /** Returns the topics that have this subject and that the principal may describe, sorted. */
  public List<String> topics() {
    return List.copyOf(message.getTopicsList());
  }

  @Override
  public String toString() {
    return "SubjectInfo[name=%s, type=%s, versions=%s]".formatted(name(), type(), versions());
  }
}
