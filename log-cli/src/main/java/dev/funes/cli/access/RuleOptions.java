package dev.funes.cli.access;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Effect;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe access rules, in the same way for adding and for removing them. */
final class RuleOptions {
  /** The operations that some request checks, for each type of resource. */
  private static final Map<ResourceType, Set<Operation>> MEANINGFUL =
      Map.of(
          ResourceType.TOPIC,
          Set.of(
              Operation.ALL,
              Operation.READ,
              Operation.WRITE,
              Operation.CREATE,
              Operation.DELETE,
              Operation.ALTER,
              Operation.DESCRIBE,
              Operation.DESCRIBE_CONFIGS,
              Operation.ALTER_CONFIGS,
              Operation.UNPROTECT),
          ResourceType.GROUP,
          Set.of(
              Operation.ALL,
              Operation.READ,
              Operation.DELETE,
              Operation.DESCRIBE,
              Operation.DESCRIBE_CONFIGS,
              Operation.ALTER_CONFIGS,
              Operation.UNPROTECT),
          ResourceType.TRANSACTIONAL_ID,
          Set.of(Operation.ALL, Operation.WRITE, Operation.DESCRIBE),
          ResourceType.SUBJECT,
          Set.of(
              Operation.ALL,
              Operation.READ,
              Operation.WRITE,
              Operation.DELETE,
              Operation.DESCRIBE,
              Operation.ALTER_CONFIGS),
          ResourceType.MQTT_TOPIC,
          Set.of(Operation.ALL, Operation.READ, Operation.WRITE),
          ResourceType.CLUSTER,
          Set.of(
              Operation.ALL,
              Operation.CREATE,
              Operation.ALTER,
              Operation.DESCRIBE,
              Operation.DESCRIBE_CONFIGS,
              Operation.ALTER_CONFIGS,
              Operation.CLUSTER_ACTION,
              Operation.IDEMPOTENT_WRITE));

  @Option(
      names = "--producer",
      description =
          "What a producer needs: write on the topics and transactional ids, and describe on the subjects.")
  private boolean producer;

  @Option(
      names = "--consumer",
      description =
          "What a consumer needs: read on the topics and groups, and describe on the subjects.")
  private boolean consumer;

  @Option(
      names = {"-o", "--operation"},
      paramLabel = "OPERATION",
      split = ",",
      converter = AccessSyntax.OperationConverter.class,
      description = "Any of all, " + AccessSyntax.OPERATIONS + ".")
  private List<Operation> operations = new ArrayList<>();

  @Option(names = "--deny", description = "Rules that deny. Default: rules that allow.")
  private boolean deny;

  @Option(
      names = "--host",
      paramLabel = "ADDRESS",
      description = "Rules for clients with this IP address. Default: any.")
  private @Nullable String host;

  boolean isEmpty() {
    return !namesOperations() && !deny && host == null;
  }

  /** Returns a rule for each resource and each of its operations. */
  List<AccessRule> rules(String principal, ResourceOptions named) {
    List<ResourceOptions.Resource> resources = named.resources();
    if (!namesOperations()) {
      throw usage("missing --producer, --consumer or --operation");
    }
    if (resources.isEmpty()) {
      throw usage(
          "missing --topic, --topic-prefix, --group, --group-prefix, --queue, --transactional-id, --transactional-id-prefix, --subject, --subject-prefix, --mqtt-topic or --cluster");
    }
    if (producer && resources.stream().noneMatch(each -> isTopic(each.type()))) {
      throw usage("--producer requires --topic, --topic-prefix or --mqtt-topic");
    }
    List<AccessRule> rules = new ArrayList<>();
    for (ResourceOptions.Resource resource : resources) {
      for (Operation operation :
          named.isQueueGroup(resource) ? operationsOnQueue() : operationsOn(resource.type())) {
        rules.add(
            new AccessRule(
                principal,
                host == null ? AccessRule.ANY : host,
                resource.type(),
                resource.name(),
                resource.pattern(),
                operation,
                deny ? Effect.DENY : Effect.ALLOW));
      }
    }
    return rules;
  }

  /** Rejects a rule that no request would ever match. */
  static void requireMeaningful(AccessRule rule) {
    if (!MEANINGFUL.getOrDefault(rule.resourceType(), Set.of()).contains(rule.operation())) {
      throw usage(
          "the operation %s does not apply to a %s"
              .formatted(AccessSyntax.of(rule.operation()), AccessSyntax.of(rule.resourceType())));
    }
  }

  private boolean namesOperations() {
    return producer || consumer || !operations.isEmpty();
  }

  /** Leaves out what applies only to the queue's topic, such as the write of a producer. */
  private Set<Operation> operationsOnQueue() {
    Set<Operation> found = new LinkedHashSet<>(operations);
    found.retainAll(MEANINGFUL.getOrDefault(ResourceType.GROUP, Set.of()));
    if (consumer) {
      found.add(Operation.READ);
    }
    return found;
  }

  private Set<Operation> operationsOn(ResourceType type) {
    Set<Operation> found = new LinkedHashSet<>(operations);
    if (consumer && (isTopic(type) || type == ResourceType.GROUP)) {
      found.add(Operation.READ);
    }
    if (producer && (isTopic(type) || type == ResourceType.TRANSACTIONAL_ID)) {
      found.add(Operation.WRITE);
    }
    if ((producer || consumer) && type == ResourceType.SUBJECT) {
      found.add(Operation.DESCRIBE);
    }
    if (found.isEmpty()) {
      throw usage(
          "%s has no operation on a %s; use --operation"
              .formatted(producer ? "--producer" : "--consumer", AccessSyntax.of(type)));
    }
    return found;
  }

  private static boolean isTopic(ResourceType type) {
    return type == ResourceType.TOPIC || type == ResourceType.MQTT_TOPIC;
  }

  private static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.USAGE, message);
  }
}
