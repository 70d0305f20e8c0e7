package dev.funes.client;

import dev.funes.proto.v1.AccessKeyInfo;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** An access key, without its secret. Immutable. */
public final class AccessKeyDescription {
  private final AccessKeyInfo info;

  AccessKeyDescription(AccessKeyInfo info) {
    this.info = info;
  }

  /** The value that AWS clients call the access key id. */
  public String id() {
    return info.getId();
  }

  /** The user whose access rules and quota apply to the key's requests. */
  public String user() {
    return info.getUser();
  }

  /** When the key was created. */
  public Instant created() {
    return Instant.ofEpochMilli(info.getCreatedMillis());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof AccessKeyDescription key && info.equals(key.info);
  }

  @Override
  public int hashCode() {
    return info.hashCode();
  }

  @Override
  public String toString() {
    return "access key " + id() + " of " + user();
  }
}
