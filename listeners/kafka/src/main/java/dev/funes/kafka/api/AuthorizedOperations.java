package dev.funes.kafka.api;

import static dev.funes.security.Operation.ALTER;
import static dev.funes.security.Operation.ALTER_CONFIGS;
import static dev.funes.security.Operation.CLUSTER_ACTION;
import static dev.funes.security.Operation.CREATE;
import static dev.funes.security.Operation.DELETE;
import static dev.funes.security.Operation.DESCRIBE;
import static dev.funes.security.Operation.DESCRIBE_CONFIGS;
import static dev.funes.security.Operation.IDEMPOTENT_WRITE;
import static dev.funes.security.Operation.READ;
import static dev.funes.security.Operation.WRITE;

import dev.funes.broker.Authorizer;
import dev.funes.broker.RequestContext;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;

/** Computes the fields in which Kafka reports what a client may do with a resource. */
public record AuthorizedOperations(Authorizer authorizer, RequestContext context) {
  private static final int NOT_REQUESTED = Integer.MIN_VALUE;
  private static final List<Operation> TOPIC =
      List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
  private static final List<Operation> GROUP =
      List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
  private static final List<Operation> CLUSTER =
      List.of(
          CREATE,
          ALTER,
          DESCRIBE,
          DESCRIBE_CONFIGS,
          ALTER_CONFIGS,
          CLUSTER_ACTION,
          IDEMPOTENT_WRITE);

  public int ofTopic(String topic, boolean requested) {
    return requested ? bits(TOPIC, Resource.topic(topic)) : NOT_REQUESTED;
  }

  public int ofGroup(String group, boolean requested) {
    return requested ? bits(GROUP, Resource.group(group)) : NOT_REQUESTED;
  }

  public int ofCluster(boolean requested) {
    return requested ? bits(CLUSTER, Resource.CLUSTER) : NOT_REQUESTED;
  }

  private int bits(List<Operation> operations, Resource resource) {
    return authorizer.allows(context, DESCRIBE, resource)
        ? operations.stream()
            .filter(operation -> authorizer.allows(context, operation, resource))
            .mapToInt(operation -> 1 << AclOperation.valueOf(operation.name()).code())
            .sum()
        : 0;
  }
}
