package dev.funes.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How much of each partition of a topic stays on the nodes. With either limit, closed segments are
 * uploaded to the cluster's object store, and those beyond a limit are then read from there. The
 * topic's retention still decides when records are deleted. Immutable.
 */
public final class LocalRetention {
  /** The value of a limit that does not apply. */
  public static final long UNLIMITED = -1;

  /** Sets nothing: a new topic has no limits, and an existing one keeps its own. */
  public static final LocalRetention DEFAULTS = new LocalRetention(null, null);

  /** No limits. Uploads stop, and the store keeps its segments until retention deletes them. */
  public static final LocalRetention OFF = new LocalRetention(UNLIMITED, UNLIMITED);

  private final @Nullable Long millis;
  private final @Nullable Long bytes;

  private LocalRetention(@Nullable Long millis, @Nullable Long bytes) {
    this.millis = millis;
    this.bytes = bytes;
  }

  /** Returns a copy in which a segment stays this long after its last append. */
  public LocalRetention withMillis(long other) {
    return new LocalRetention(other, bytes);
  }

  /** Returns a copy in which this many bytes of each partition stay. */
  public LocalRetention withBytes(long other) {
    return new LocalRetention(millis, other);
  }

  /** Returns the time limit, {@link #UNLIMITED}, or null if it is not set. */
  public @Nullable Long millis() {
    return millis;
  }

  /** Returns the size limit, {@link #UNLIMITED}, or null if it is not set. */
  public @Nullable Long bytes() {
    return bytes;
  }

  /** Returns true if either limit applies. */
  public boolean hasLimit() {
    return (millis != null && millis >= 0) || (bytes != null && bytes >= 0);
  }

  static LocalRetention of(dev.funes.proto.v1.Topic topic) {
    return new LocalRetention(
        topic.getLocalRetention().getMillis(), topic.getLocalRetention().getBytes());
  }

  dev.funes.proto.v1.LocalRetention toProto() {
    var message = dev.funes.proto.v1.LocalRetention.newBuilder();
    if (millis != null) {
      message.setMillis(millis);
    }
    if (bytes != null) {
      message.setBytes(bytes);
    }
    return message.build();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LocalRetention that
        && Objects.equals(millis, that.millis)
        && Objects.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Objects.hash(millis, bytes);
  }

  @Override
  public String toString() {
    return "LocalRetention[millis=" + millis + ", bytes=" + bytes + "]";
  }
}
