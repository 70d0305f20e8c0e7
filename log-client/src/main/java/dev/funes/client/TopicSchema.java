package dev.funes.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The subject that a topic's record values must match, or a change of it. Immutable. */
public final class TopicSchema {
  /** No schema. In {@link Admin#alterTopic}, it removes the topic's schema. */
  public static final TopicSchema NONE = new TopicSchema("", null);

  /** In {@link Admin#alterTopic}, keeps the subject, and also the mode unless one is added. */
  public static final TopicSchema UNCHANGED = new TopicSchema(null, null);

  private final @Nullable String subject;
  private final @Nullable SchemaMode mode;

  private TopicSchema(@Nullable String subject, @Nullable SchemaMode mode) {
    this.subject = subject;
    this.mode = mode;
  }

  /**
   * Returns a subject with the default mode: framed for Avro and Protobuf, and otherwise plain.
   *
   * @throws IllegalArgumentException if the subject is empty
   */
  public static TopicSchema of(String subject) {
    if (subject.isEmpty()) {
      throw new IllegalArgumentException("the subject is empty");
    }
    return new TopicSchema(subject, null);
  }

  /** Returns a copy with a mode. */
  public TopicSchema withMode(SchemaMode newMode) {
    return new TopicSchema(subject, newMode);
  }

  /** Returns the subject. It is empty for {@link #NONE}, and null for {@link #UNCHANGED}. */
  public @Nullable String subject() {
    return subject;
  }

  /** Returns the mode, or null if none was given. */
  public @Nullable SchemaMode mode() {
    return mode;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TopicSchema that
        && Objects.equals(subject, that.subject)
        && mode == that.mode;
  }

  @Override
  public int hashCode() {
    return Objects.hash(subject, mode);
  }

  @Override
  public String toString() {
    return "TopicSchema[subject=%s, mode=%s]".formatted(subject, mode);
  }
}
