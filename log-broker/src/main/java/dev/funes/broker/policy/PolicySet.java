package dev.funes.broker.policy;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.broker.Policies;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogUpdate;
import dev.funes.filter.NamePattern;
import dev.funes.proto.v1.AppliedPolicies;
import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Policy;
import dev.funes.proto.v1.Queue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements {@link Policies}: finds the policies that apply to a name. Immutable. */
public final class PolicySet implements Policies {
  public static final PolicySet EMPTY = new PolicySet(new TreeMap<>());

  private record Compiled(Policy policy, NamePattern pattern) {
    static Compiled of(Policy policy) {
      return new Compiled(policy, NamePattern.ofPolicy(policy.getPattern()));
    }

    boolean appliesTo(PolicyTarget target) {
      return target.isSelectedBy(policy.getApplyTo())
          && policy.getDefinitionMap().keySet().stream()
              .noneMatch(key -> PolicyRules.requireKey(key).excludes(target));
    }
  }

  /** The policies of one scope compete with each other. */
  private record Scope(String virtualHost, boolean isOperator, PolicyTarget target) {}

  private final SortedMap<CatalogKey, Compiled> byKey;

  /**
   * By descending priority. RabbitMQ leaves the order of equal ones open; here the name decides.
   */
  private final Map<Scope, List<Compiled>> candidates = new HashMap<>();

  private PolicySet(SortedMap<CatalogKey, Compiled> byKey) {
    this.byKey = byKey;
    List<Compiled> ranked = new ArrayList<>(byKey.values());
    ranked.sort(Comparator.comparingInt((Compiled each) -> each.policy.getPriority()).reversed());
    for (Compiled each : ranked) {
      for (PolicyTarget target : PolicyTarget.values()) {
        if (each.appliesTo(target)) {
          var scope = new Scope(each.policy.getVirtualHost(), each.policy.getOperator(), target);
          candidates.computeIfAbsent(scope, _ -> new ArrayList<>()).add(each);
        }
      }
    }
  }

  static Policy decode(CatalogEntry entry) {
    try {
      return Policy.parseFrom(entry.value());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot read the catalog entry " + entry.key(), e);
    }
  }

  @Override
  public List<Policy> all() {
    return byKey.values().stream().map(Compiled::policy).toList();
  }

  @Override
  public Queue applyTo(Queue queue) {
    Queue own = Policies.removeFrom(queue);
    return byKey.isEmpty()
        ? own
        : PolicyQueue.of(own)
            .flatMap(each -> match(each).map(match -> new QueuePrecedence(each, match).apply()))
            .orElse(own);
  }

  @Override
  public Exchange applyTo(Exchange exchange) {
    return match(exchange.getVirtualHost(), exchange.getName(), PolicyTarget.EXCHANGE)
        .map(match -> withAlternate(exchange, match))
        .orElse(exchange);
  }

  @Override
  public OptionalLong subscriptionTtlMillis(String virtualHost, String queue) {
    return match(virtualHost, queue, PolicyTarget.CLASSIC_QUEUE).stream()
        .flatMap(match -> Stream.of(match.policy(), match.operator()))
        .filter(Policies::isForMqtt)
        .flatMap(
            policy ->
                Stream.ofNullable(policy.getDefinitionMap().get(PolicyKey.MESSAGE_TTL.text())))
        .mapToLong(Long::parseLong)
        .min();
  }

  @Override
  public PolicySet with(ChangePoliciesRequest change) {
    if (change.getSetCount() + change.getDeleteCount() == 0) {
      return this;
    }
    SortedMap<CatalogKey, Compiled> changed = new TreeMap<>(byKey);
    change.getDeleteList().forEach(each -> changed.remove(PolicyRules.key(each)));
    change.getSetList().forEach(each -> changed.put(PolicyRules.key(each), Compiled.of(each)));
    return new PolicySet(changed);
  }

  @Override
  public PolicySet with(CatalogUpdate update) {
    var change = ChangePoliciesRequest.newBuilder();
    for (CatalogKey key : update.keys()) {
      if (key.kind() == CatalogKind.POLICY) {
        CatalogEntry entry = update.after().get(key);
        if (entry != null) {
          change.addSet(decode(entry));
        } else if (byKey.containsKey(key)) {
          change.addDelete(Objects.requireNonNull(byKey.get(key)).policy);
        }
      }
    }
    return with(change.build());
  }

  @Override
  public Predicate<Queue> changesSince(Policies earlier) {
    SortedMap<CatalogKey, Compiled> added = new TreeMap<>(byKey);
    Set<CatalogKey> outdated = new HashSet<>();
    for (Policy policy : earlier.all()) {
      CatalogKey key = PolicyRules.key(policy);
      Compiled current = added.get(key);
      if (current != null && current.policy.equals(policy)) {
        added.remove(key);
      } else {
        outdated.add(key);
      }
    }
    PolicySet fresh = new PolicySet(added);
    return queue ->
        PolicyQueue.of(queue)
            .filter(each -> usesAny(each, outdated) || fresh.match(each).isPresent())
            .isPresent();
  }

  private static boolean usesAny(PolicyQueue queue, Set<CatalogKey> keys) {
    AppliedPolicies applied = queue.queue().getPolicies();
    Policy.Builder policy = Policy.newBuilder().setVirtualHost(queue.virtualHost());
    return keys.contains(PolicyRules.key(policy.setName(applied.getPolicy()).build()))
        || keys.contains(
            PolicyRules.key(policy.setName(applied.getOperatorPolicy()).setOperator(true).build()));
  }

  private Optional<PolicyMatch> match(PolicyQueue queue) {
    return match(queue.virtualHost(), queue.name(), queue.target());
  }

  private Optional<PolicyMatch> match(String virtualHost, String name, PolicyTarget target) {
    Policy policy = first(new Scope(virtualHost, false, target), name);
    Policy operator = first(new Scope(virtualHost, true, target), name);
    return policy == null && operator == null
        ? Optional.empty()
        : Optional.of(
            new PolicyMatch(
                Objects.requireNonNullElse(policy, Policy.getDefaultInstance()),
                Objects.requireNonNullElse(operator, Policy.getDefaultInstance())));
  }

  private @Nullable Policy first(Scope scope, String name) {
    for (Compiled each : candidates.getOrDefault(scope, List.of())) {
      if (each.pattern.matches(name)) {
        return each.policy;
      }
    }
    return null;
  }

  /** An argument takes precedence. The default exchange has no alternate exchange. */
  private static Exchange withAlternate(Exchange exchange, PolicyMatch match) {
    Exchange.Builder applied = exchange.toBuilder();
    AppliedPolicies.Builder policies = match.applied();
    PolicyKey key = PolicyKey.ALTERNATE_EXCHANGE;
    String alternate = match.value(key);
    if (alternate != null && exchange.hasAlternateExchange()) {
      policies.addSettings(PolicyMatch.ownSetting(key, exchange.getAlternateExchange()));
    } else if (alternate != null && !exchange.getName().isEmpty()) {
      applied.setAlternateExchange(alternate).setAlternateAuthor(match.policy().getAuthor());
      policies.addSettings(match.setting(key, alternate));
    }
    return applied.setPolicies(policies).build();
  }
}
