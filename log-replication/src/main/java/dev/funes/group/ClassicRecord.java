package dev.funes.group;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The replicated state of a group that uses Kafka's classic protocol, in which one member computes
 * the assignment. A new coordinator continues from it without a rebalance.
 *
 * @param generation increases with each completed join phase
 * @param protocolType the kind of application, such as {@code consumer} or {@code connect}
 * @param protocol the protocol selected for this generation; empty if none
 * @param leaderId the member that computes the assignment; empty if none
 * @param members in the order in which they joined; ids and instance ids are unique
 */
public record ClassicRecord(
    long version,
    int generation,
    Phase phase,
    String protocolType,
    String protocol,
    String leaderId,
    long emptySinceMillis,
    List<ClassicMember> members)
    implements StoredGroup {

  /** Of all members with their metadata and assignments. The record must fit into one command. */
  public static final int BYTES_MAX = 4 << 20;

  /** The progress of a rebalance. */
  public enum Phase {
    /** The group has no members. */
    EMPTY,
    /** The coordinator waits for the members to rejoin. They can still commit. */
    PREPARING,
    /** A new generation has begun, and the members wait for the leader's assignment. */
    COMPLETING,
    /** The generation has its assignment. */
    STABLE
  }

  public ClassicRecord {
    if (version < 0 || generation < 0 || emptySinceMillis < 0) {
      throw new IllegalArgumentException(
          "expected numbers from 0, was version %d, generation %d, empty since %d"
              .formatted(version, generation, emptySinceMillis));
    }
    members = List.copyOf(members);
    if (members.isEmpty() != (phase == Phase.EMPTY)) {
      throw new IllegalArgumentException("phase " + phase + " with " + members.size() + " members");
    }
    Set<String> ids = new HashSet<>();
    Set<String> instanceIds = new HashSet<>();
    for (ClassicMember member : members) {
      if (!ids.add(member.id()) || (member.isStatic() && !instanceIds.add(member.instanceId()))) {
        throw new IllegalArgumentException("member " + member.id() + " repeats an id");
      }
    }
  }

  /** A classic group that has never had members. */
  public static ClassicRecord empty(long version, long nowMillis) {
    return new ClassicRecord(version, 0, Phase.EMPTY, "", "", "", nowMillis, List.of());
  }

  /** The same record with the next version. */
  public ClassicRecord next() {
    return new ClassicRecord(
        version + 1,
        generation,
        phase,
        protocolType,
        protocol,
        leaderId,
        emptySinceMillis,
        members);
  }

  @Override
  public int memberCount() {
    return members.size();
  }

  @Override
  public byte[] encode() {
    return ClassicRecordCodec.encode(this);
  }

  @Override
  public GroupRecord asNative() {
    return new GroupRecord(version, generation, false, emptySinceMillis, List.of(), null);
  }
}
