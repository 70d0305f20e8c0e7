package dev.funes.broker;

import org.jspecify.annotations.Nullable;

/**
 * The group member that commits offsets.
 *
 * @param instanceId the id of a static member; otherwise empty
 * @param generation the generation or member epoch that the member has seen; negative for a client
 *     that is not a member
 * @param connection null if the protocol keeps the commits of a client in order
 */
public record OffsetCommitter(
    String memberId, String instanceId, long generation, @Nullable CommitConnection connection) {
  /** The field of a NOT_OWNER error if the member owns the partition since a later generation. */
  public static final String STALE_FIELD = "generation";

  public OffsetCommitter(String memberId, String instanceId, long generation) {
    this(memberId, instanceId, generation, null);
  }

  public boolean isMember() {
    return generation >= 0;
  }
}
