package dev.funes.client;

import static dev.funes.proto.v1.CleanupPolicy.CLEANUP_POLICY_COMPACT;
import static dev.funes.proto.v1.CleanupPolicy.CLEANUP_POLICY_COMPACT_AND_DELETE;
import static dev.funes.proto.v1.CleanupPolicy.CLEANUP_POLICY_DELETE;
import static dev.funes.proto.v1.CleanupPolicy.CLEANUP_POLICY_NONE;

import dev.funes.proto.v1.Topic;
import org.jspecify.annotations.Nullable;

/** Converts {@link CleanupSettings} to and from their message. */
final class CleanupMessages {
  private CleanupMessages() {}

  static dev.funes.proto.v1.CleanupSettings toProto(CleanupSettings settings) {
    var message = dev.funes.proto.v1.CleanupSettings.newBuilder();
    if (settings.policy() != null) {
      message.setPolicy(
          switch (settings.policy()) {
            case DELETE -> CLEANUP_POLICY_DELETE;
            case COMPACT -> CLEANUP_POLICY_COMPACT;
            case COMPACT_AND_DELETE -> CLEANUP_POLICY_COMPACT_AND_DELETE;
            case NONE -> CLEANUP_POLICY_NONE;
          });
    }
    if (settings.tombstoneRetentionMillis() != null) {
      message.setTombstoneRetentionMillis(settings.tombstoneRetentionMillis());
    }
    if (settings.minCompactionLagMillis() != null) {
      message.setMinCompactionLagMillis(settings.minCompactionLagMillis());
    }
    if (settings.maxCompactionLagMillis() != null) {
      message.setMaxCompactionLagMillis(settings.maxCompactionLagMillis());
    }
    if (settings.minDirtyRatio() != null) {
      message.setMinDirtyRatio(settings.minDirtyRatio());
    }
    return message.build();
  }

  static CleanupSettings of(Topic topic) {
    var message = topic.getCleanup();
    return new CleanupSettings(
        policy(message.getPolicy()),
        message.getTombstoneRetentionMillis(),
        message.getMinCompactionLagMillis(),
        message.getMaxCompactionLagMillis(),
        message.getMinDirtyRatio());
  }

  private static @Nullable CleanupPolicy policy(dev.funes.proto.v1.CleanupPolicy policy) {
    return switch (policy) {
      case CLEANUP_POLICY_DELETE -> CleanupPolicy.DELETE;
      case CLEANUP_POLICY_COMPACT -> CleanupPolicy.COMPACT;
      case CLEANUP_POLICY_COMPACT_AND_DELETE -> CleanupPolicy.COMPACT_AND_DELETE;
      case CLEANUP_POLICY_NONE -> CleanupPolicy.NONE;
      case CLEANUP_POLICY_UNSPECIFIED, UNRECOGNIZED -> null;
    };
  }
}
