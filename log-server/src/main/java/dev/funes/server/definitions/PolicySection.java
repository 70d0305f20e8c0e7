package dev.funes.server.definitions;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.Policies;
import dev.funes.broker.PolicyApi;
import dev.funes.broker.RequestContext;
import dev.funes.broker.policy.PolicyRules;
import dev.funes.broker.policy.RabbitPolicies;
import dev.funes.broker.policy.SubscriptionPolicies;
import dev.funes.proto.v1.AssessedChange;
import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.Policy;
import dev.funes.proto.v1.Queue;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.server.config.ConfigSection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The policies and operator policies of a file. The changes in a virtual host are one step, because
 * a queue could otherwise fall under another policy in between, and lose messages.
 */
final class PolicySection extends Section<Policy> {
  private static final String DEFINITION = RabbitPolicies.DEFINITION;

  private final PolicyApi api;
  private final ChangePoliciesRequest.Builder changes = ChangePoliciesRequest.newBuilder();
  private @Nullable Policies remaining;
  private @Nullable Map<String, Policy> storedById;

  PolicySection(ClusterAccess cluster, Plan plan) {
    super("policy", cluster, plan);
    this.api = cluster.broker().policies();
  }

  @Override
  String key() {
    return "policies";
  }

  @Override
  Stream<Policy> load() {
    cluster.require(Operation.DESCRIBE_CONFIGS, Resource.CLUSTER);
    return stored().all().stream().map(each -> each.toBuilder().clearAuthor().build());
  }

  @Override
  Stream<Policy> load(String id) {
    return withAuthor(id).map(each -> each.toBuilder().clearAuthor().build());
  }

  private Stream<Policy> withAuthor(String id) {
    if (storedById == null) {
      storedById = stored().all().stream().collect(Collectors.toMap(this::id, each -> each));
    }
    return Stream.ofNullable(storedById.get(id));
  }

  @Override
  void export(Map<String, Object> file) {

    if (cluster.allows(Operation.DESCRIBE_CONFIGS, Resource.CLUSTER)) {
      super.export(file);
    } else if (!stored().all().isEmpty()) {
      plan.note("policies are left out: they need DESCRIBE_CONFIGS on the cluster");
    }
  }

  @Override
  Policy parse(ConfigSection entry) {
    entry.rejectEmpty(DEFINITION, "write 'definition: {}' for a policy without settings");
    if (!entry.has(DEFINITION)) {
      throw Plan.invalid("needs a definition");
    }
    return PolicyRules.checked(
        Policy.newBuilder()
            .setName(FileValues.name(entry, "name"))
            .setVirtualHost(FileValues.host(entry))
            .setOperator(entry.flag("operator", false))
            .setPattern(FileValues.name(entry, "pattern"))
            .setApplyTo(FileValues.text(entry, "apply-to").orElse(""))
            .setPriority(entry.integer("priority", Integer.MIN_VALUE, Integer.MAX_VALUE, 0))
            .putAllDefinition(FileValues.texts(entry, DEFINITION))
            .build());
  }

  /**
   * Reads an entry of RabbitMQ's policies or parameters. A policy stays even if none of its keys is
   * supported, because it keeps those with lower priorities from its queues.
   *
   * @param skip receives what is left out, and the reason
   */
  Optional<Policy> fromRabbit(
      ConfigSection entry, String host, boolean isOperator, BiConsumer<String, String> skip) {
    String name = FileValues.name(entry, "name");
    String shown = (isOperator ? "operator policy " : "policy ") + inHost(name, host);

    var fields = FileValues.typed((isOperator ? entry.section("value") : entry).mapping());
    if (fields.get(DEFINITION) instanceof Map<?, ?> definition) {
      Map<String, Object> supported = new LinkedHashMap<>();
      definition.forEach((key, value) -> {
        String what = "key " + key + " of " + shown;
        if (!PolicyRules.isSupported(key.toString())) {
          skip.accept(what, "Funes does not support it");
        } else {
          supported.put(key.toString(), value);
        }
      });
      fields.put(DEFINITION, supported);
    }
    Policy policy = RabbitPolicies.read(host, name, isOperator, fields);
    SubscriptionPolicies.warning(policy).ifPresent(plan::warn);
    return Optional.of(policy);
  }

  @Override
  String id(Policy value) {
    return PolicyRules.key(value).name();
  }

  @Override
  String name(Policy value) {
    return inHost(value.getName(), value.getVirtualHost())
        + (value.getOperator() ? " (operator)" : "");
  }

  @Override
  Fields fields(Policy value) {
    Fields fields = new Fields().label("name", value.getName()).host(value.getVirtualHost());
    if (value.getOperator()) {
      fields.label("operator", true);
    }
    Map<String, Object> definition = new TreeMap<>();
    value.getDefinitionMap().forEach((k, v) -> definition.put(k, RabbitPolicies.value(k, v)));
    return fields
        .put("pattern", value.getPattern())
        .put("apply-to", value.getApplyTo(), "all")
        .put("priority", value.getPriority(), 0)
        .label(DEFINITION, Map.of())
        .putAll(DEFINITION, definition);
  }

  @Override
  void check(Policy value) {
    cluster
        .onPolicies(value.getVirtualHost())
        .require(Operation.DESCRIBE_CONFIGS, Resource.CLUSTER);
  }

  @Override
  List<String> differences(Policy before, Policy after) {
    List<String> settings = super.differences(before, after);
    return settings.isEmpty()
            && withAuthor(id(before)).anyMatch(authors(before.getVirtualHost())::replaces)
        ? List.of(ImportAuthors.REPLACED)
        : settings;
  }

  @Override
  void create(Policy value) {
    changes.addSet(value);
  }

  @Override
  void alter(Policy before, Policy after) {
    changes.addSet(after);
  }

  @Override
  void delete(Policy value) {
    changes.addDelete(value);
  }

  /** Call it after planning and pruning. */
  void addStep() {
    ChangePoliciesRequest request = changes.build();
    if (request.getSetCount() + request.getDeleteCount() > 0) {
      plan.at(
          0,
          key(),
          () -> {
            if (cluster.isImport()) {
              addImportSteps(request);
            } else {
              addChange(cluster.context(), request);
            }
            plan.assess(AssessedChange.newBuilder().setChangePolicies(request));
          });
    }
  }

  /** An author belongs to one virtual host, so each has a step of its own. */
  private void addImportSteps(ChangePoliciesRequest request) {
    if (remaining().all().size() > Math.max(PolicyRules.POLICIES_MAX, stored().all().size())) {
      throw new BrokerException(
          BrokerErrors.of(
              ErrorCode.LIMIT_EXCEEDED,
              "the cluster would have more than " + PolicyRules.POLICIES_MAX + " policies"));
    }
    request.getSetList().stream()
        .collect(Collectors.groupingBy(Policy::getVirtualHost))
        .forEach((host, set) ->
            addChange(
                authors(host).ofPolicies(set),
                ChangePoliciesRequest.newBuilder().addAllSet(set).build()));
  }

  private void addChange(RequestContext author, ChangePoliciesRequest request) {
    ClusterAccess.await(() -> api.check(author, request));
    plan.step(Plan.Phase.POLICIES, () -> api.change(author, request));
  }

  private ImportAuthors authors(String host) {
    return new ImportAuthors(cluster.onPolicies(host), plan, host);
  }

  /** The policies as the file would leave them. Call it once the file has been read. */
  Policies remaining() {
    if (remaining == null) {
      var change =
          ChangePoliciesRequest.newBuilder()
              .addAllSet(listed().toList())
              .addAllDelete(pruned().toList());
      PolicyRules.requireCount(change.getSetCount() + change.getDeleteCount());
      remaining = stored().with(change.build());
    }
    return remaining;
  }

  boolean givesDeadLetterExchange(Queue queue) {
    return Policies.value(remaining().applyTo(queue).getPolicies(), "dead-letter-exchange")
        .isPresent();
  }

  private Policies stored() {
    return cluster.broker().queueLookup().policies();
  }
}
