package dev.funes.kafka.cluster;

import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** The operations that Kafka reports as authorized when it has no authorizer: all that apply. */
final class AuthorizedOperations {
  private static final int NOT_REQUESTED = Integer.MIN_VALUE;
  private static final int COMMON =
      bits(
          AclOperation.CREATE,
          AclOperation.ALTER,
          AclOperation.DESCRIBE,
          AclOperation.ALTER_CONFIGS,
          AclOperation.DESCRIBE_CONFIGS);
  private static final int TOPIC =
      COMMON | bits(AclOperation.READ, AclOperation.WRITE, AclOperation.DELETE);
  private static final int CLUSTER =
      COMMON | bits(AclOperation.CLUSTER_ACTION, AclOperation.IDEMPOTENT_WRITE);

  private AuthorizedOperations() {}

  static int ofTopic(boolean requested) {
    return requested ? TOPIC : NOT_REQUESTED;
  }

  static int ofCluster(boolean requested) {
    return requested ? CLUSTER : NOT_REQUESTED;
  }

  private static int bits(AclOperation... operations) {
    return Stream.of(operations).mapToInt(operation -> 1 << operation.code()).sum();
  }
}
