package dev.funes.group;

import dev.funes.state.KeyedState;
import java.util.List;

/**
 * The replicated record of a consumer group, of either kind. A group has at most one record, and
 * both kinds share one sequence of versions.
 */
public sealed interface StoredGroup permits GroupRecord, ClassicRecord {
  /** Increases by one with each change; 0 if nothing is stored yet. */
  long version();

  int memberCount();

  /** The coordinator's time when the last member left; 0 while there are members. */
  long emptySinceMillis();

  byte[] encode();

  /**
   * The record as the native coordinator sees it. A classic record appears as an empty group of the
   * same version; apply rejects changes to it while it has members.
   */
  GroupRecord asNative();

  /** The names of the groups of either kind that have members. */
  static List<String> withMembers(KeyedState state) {
    return state.groupsWithRecord(bytes -> decode(bytes).memberCount() > 0);
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws UnknownLayoutException if a newer version wrote the bytes
   * @throws IllegalArgumentException if the bytes are not a record
   */
  static StoredGroup decode(byte[] bytes) {
    return ClassicRecordCodec.isClassic(bytes)
        ? ClassicRecordCodec.decode(bytes)
        : GroupRecordCodec.decode(bytes);
  }
}
