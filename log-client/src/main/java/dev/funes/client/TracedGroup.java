package dev.funes.client;

import org.jspecify.annotations.Nullable;

/** The position of a consumer group, relative to a record. Immutable. */
public final class TracedGroup {
  private final dev.funes.proto.v1.TracedGroup message;

  TracedGroup(dev.funes.proto.v1.TracedGroup message) {
    this.message = message;
  }

  /** Returns the name of the group. */
  public String name() {
    return message.getGroup();
  }

  /** Returns whether the committed offset is beyond the record. A reset can cause that too. */
  public boolean passed() {
    return message.getPassed();
  }

  /** Returns the committed offset, or null if the group has none in the record's partition. */
  public @Nullable Long committedOffset() {
    return message.hasCommittedOffset() ? message.getCommittedOffset() : null;
  }

  @Override
  public String toString() {
    return "TracedGroup[name=%s, passed=%s]".formatted(name(), passed());
  }
}
