package dev.funes.client;

import dev.funes.proto.v1.ObjectSemantics;

/** An object for which the two {@link Semantics} differ. Immutable. */
public final class SemanticsInfo {
  private final ObjectSemantics message;

  SemanticsInfo(ObjectSemantics message) {
    this.message = message;
  }

  /** Returns the queue, subject or schema. */
  public StoredObject object() {
    if (message.hasQueue()) {
      return StoredObject.queue(message.getQueue());
    }
    return message.hasSubject()
        ? StoredObject.subject(message.getSubject())
        : StoredObject.schema(message.getSchemaId());
  }

  /** Returns the semantics in effect. */
  public Semantics semantics() {
    return Semantics.of(message.getSemantics());
  }

  /**
   * True if it has the current semantics, but may be older than they are, and no choice is stored.
   */
  public boolean undecided() {
    return message.getUndecided();
  }
}
