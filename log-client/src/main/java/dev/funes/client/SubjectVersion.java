package dev.funes.client;

/** A version of a subject. Immutable. */
public final class SubjectVersion {
  private final dev.funes.proto.v1.SubjectVersion message;

  SubjectVersion(dev.funes.proto.v1.SubjectVersion message) {
    this.message = message;
  }

  /** Returns the subject's name. */
  public String subject() {
    return message.getSubject();
  }

  /** Returns the version number, from 1. */
  public int version() {
    return message.getVersion();
  }

  /** Returns the schema's id, which is the same in all subjects. */
  public int id() {
    return message.getId();
  }

  /** Returns whether the version is soft-deleted. */
  public boolean deleted() {
    return message.getDeleted();
  }

  @Override
  public String toString() {
    return "SubjectVersion[subject=%s, version=%s, id=%s, deleted=%s]"
        .formatted(subject(), version(), id(), deleted());
  }
}
