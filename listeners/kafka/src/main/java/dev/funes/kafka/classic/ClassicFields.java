package dev.funes.kafka.classic;

import static java.util.Objects.requireNonNullElse;

import dev.funes.broker.BrokerError;
import dev.funes.broker.ClassicGroupApi.Identity;
import dev.funes.broker.ClassicGroupApi.Status;
import dev.funes.group.ClassicMember;
import dev.funes.kafka.api.KafkaErrors;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Converts the fields that several APIs of classic groups share. */
final class ClassicFields {
  private ClassicFields() {}

  static Identity identity(String memberId, @Nullable String instanceId) {
    return new Identity(memberId, requireNonNullElse(instanceId, ""));
  }

  static @Nullable String instanceId(ClassicMember member) {
    return member.isStatic() ? member.instanceId() : null;
  }

  static short code(Status status) {
    Errors error =
        switch (status) {
          case OK -> Errors.NONE;
          case MEMBER_ID_REQUIRED -> Errors.MEMBER_ID_REQUIRED;
          case UNKNOWN_MEMBER -> Errors.UNKNOWN_MEMBER_ID;
          case FENCED_INSTANCE -> Errors.FENCED_INSTANCE_ID;
          case OTHER_GENERATION -> Errors.ILLEGAL_GENERATION;
          case REBALANCING -> Errors.REBALANCE_IN_PROGRESS;
          case INCONSISTENT_PROTOCOL -> Errors.INCONSISTENT_GROUP_PROTOCOL;
          case INVALID_SESSION_TIMEOUT -> Errors.INVALID_SESSION_TIMEOUT;
          case GROUP_FULL -> Errors.GROUP_MAX_SIZE_REACHED;
        };
    return error.code();
  }

  /**
   * Older clients do not retry a sync or a heartbeat after COORDINATOR_LOAD_IN_PROGRESS, so every
   * temporary failure makes the member look up the coordinator again.
   */
  static short code(BrokerError failure) {
    Errors error = KafkaErrors.ofGroup(failure);
    return (error == Errors.COORDINATOR_LOAD_IN_PROGRESS ? Errors.COORDINATOR_NOT_AVAILABLE : error)
        .code();
  }
}
