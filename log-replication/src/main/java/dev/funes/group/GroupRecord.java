package dev.funes.group;

import dev.funes.cluster.PartitionId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of a consumer group that must survive a coordinator change, except for its committed
 * offsets. Updates compare and set the version, so one that was computed from a stale record has no
 * effect.
 *
 * @param version increases by one with each change; 0 if nothing is stored yet
 * @param generation increases with each assignment change, pause, resume and join of a polling
 *     member
 * @param paused true while the members must not consume
 * @param emptySinceMillis the coordinator's time when the last member left; 0 while there are
 *     members
 * @param members their ids are unique, and each partition has at most one owner
 * @param reset the offset reset that waits for its partitions to be released, or null
 */
public record GroupRecord(
    long version,
    long generation,
    boolean paused,
    long emptySinceMillis,
    List<Member> members,
    @Nullable PendingReset reset)
    implements StoredGroup {

  // Explicit, so that other modules see the nullability annotations.
  public GroupRecord(
      long version,
      long generation,
      boolean paused,
      long emptySinceMillis,
      List<Member> members,
      @Nullable PendingReset reset) {
    if (version < 0 || generation < 0 || emptySinceMillis < 0) {
      throw new IllegalArgumentException(
          "expected numbers from 0, was version %d, generation %d, empty since %d"
              .formatted(version, generation, emptySinceMillis));
    }
    this.version = version;
    this.generation = generation;
    this.paused = paused;
    this.emptySinceMillis = emptySinceMillis;
    this.members = List.copyOf(members);
    this.reset = reset;
    requireOneHolder(this.members);
  }

  /** Returns the record of a group that has not been stored yet. */
  public static GroupRecord empty(long nowMillis) {
    return new GroupRecord(0, 0, false, nowMillis, List.of(), null);
  }

  /** The record that replaces this one. */
  public GroupRecord next(
      long generation,
      boolean paused,
      long emptySinceMillis,
      List<Member> members,
      @Nullable PendingReset reset) {
    return new GroupRecord(version + 1, generation, paused, emptySinceMillis, members, reset);
  }

  /** Returns a copy with the next version. */
  public GroupRecord next() {
    return next(generation, paused, emptySinceMillis, members, reset);
  }

  /** Encodes the record in the oldest layout that can hold it. */
  @Override
  public byte[] encode() {
    return GroupRecordCodec.encode(this);
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws UnknownLayoutException if a newer version wrote the bytes
   * @throws IllegalArgumentException if the bytes are not a record
   */
  public static GroupRecord decode(byte[] bytes) {
    return GroupRecordCodec.decode(bytes);
  }

  public boolean hasClassicMembers() {
    return members.stream().anyMatch(Member::isClassic);
  }

  /** True if the group has state that a change of kind would lose. */
  public boolean isInUse() {
    return !members.isEmpty() || paused || reset != null;
  }

  @Override
  public int memberCount() {
    return members.size();
  }

  @Override
  public GroupRecord asNative() {
    return this;
  }

  private static void requireOneHolder(List<Member> members) {
    Set<String> ids = new HashSet<>();
    Set<PartitionId> held = new HashSet<>();
    for (Member member : members) {
      if (!ids.add(member.id())) {
        throw new IllegalArgumentException("expected member " + member.id() + " once, was twice");
      }
      for (PartitionId partition : member.held().keySet()) {
        if (!held.add(partition)) {
          throw new IllegalArgumentException(
              "expected one holder of " + partition + ", was " + member.id() + " too");
        }
      }
    }
  }
}
