package dev.funes.broker.group.classic;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ClassicGroupApi.Join;
import dev.funes.group.ClassicMember.Protocol;
import dev.funes.group.ClassicRecord;

/**
 * The limits of a classic group.
 *
 * @param initialDelayMillis how long the first rebalance of an empty group waits for another member
 */
record ClassicLimits(int membersMax, long initialDelayMillis) {
  static final int SESSION_MILLIS_MIN = 1_000;
  static final int SESSION_MILLIS_MAX = 30 * 60_000;

  /** Of an instance id, a protocol type or a protocol name. */
  static final int NAME_LENGTH_MAX = 249;

  static final int PROTOCOLS_MAX = 32;

  /** Of all protocols of one member. */
  static final int METADATA_BYTES_MAX = 1 << 20;

  static final int GROUP_BYTES_MAX = ClassicRecord.BYTES_MAX;

  static boolean allowsSessionTimeout(int millis) {
    return millis >= SESSION_MILLIS_MIN && millis <= SESSION_MILLIS_MAX;
  }

  /** Throws {@link BrokerException} if a join exceeds a limit that is independent of the group. */
  static void require(Join join) {
    require(
        "group_instance_id", join.member().instanceId().length(), NAME_LENGTH_MAX, "characters");
    require("protocol_type", join.protocolType().length(), NAME_LENGTH_MAX, "characters");
    require("protocols", join.protocols().size(), PROTOCOLS_MAX, "entries");
    long bytes = 0;
    for (Protocol protocol : join.protocols()) {
      require("protocols.name", protocol.name().length(), NAME_LENGTH_MAX, "characters");
      bytes += protocol.metadata().size();
    }
    require("protocols.metadata", bytes, METADATA_BYTES_MAX, "bytes");
  }

  private static void require(String field, long size, int limit, String unit) {
    if (size > limit) {
      throw new BrokerException(
          BrokerErrors.invalid(
                  field, "%s must have at most %d %s, has %d".formatted(field, limit, unit, size))
              .withLimit(limit));
    }
  }
}
