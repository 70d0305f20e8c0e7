package dev.funes.broker.policy;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.broker.Policies;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogUpdate;
import dev.funes.collect.PrefixTree;
import dev.funes.collect.SortedTree;
import dev.funes.filter.NamePattern;
import dev.funes.proto.v1.AppliedPolicies;
import dev.funes.proto.v1.ChangePoliciesRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Policy;
import dev.funes.proto.v1.Queue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements {@link Policies}: finds the policies that apply to a name. Immutable. */
public final class PolicySet implements Policies {
  public static final PolicySet EMPTY = new PolicySet(new SortedTree<>(), new SortedTree<>());

  private record Compiled(Policy policy, NamePattern pattern, String prefix) {
    static Compiled of(Policy policy) {
      return new Compiled(
          policy,
          NamePattern.ofPolicy(policy.getPattern()),
          NamePattern.literalPrefix(policy.getPattern()));
    }

    boolean appliesTo(PolicyTarget target) {
      return target.isSelectedBy(policy.getApplyTo())
          && policy.getDefinitionMap().keySet().stream()
              .noneMatch(key -> PolicyRules.requireKey(key).excludes(target));
    }
  }

  /** The policies of one scope compete with each other. */
  private record Scope(String virtualHost, boolean isOperator, PolicyTarget target)
      implements Comparable<Scope> {
    private static final Comparator<Scope> ORDER =
        Comparator.comparing(Scope::virtualHost)
            .thenComparing(Scope::isOperator)
            .thenComparing(Scope::target);

    @Override
    public int compareTo(Scope other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * By descending priority. RabbitMQ leaves the order of equal ones open; here the name decides.
   */
  private static final Comparator<Compiled> RANK =
      Comparator.comparingInt((Compiled each) -> each.policy.getPriority())
          .reversed()
          .thenComparing(each -> each.policy.getName());

  private final SortedTree<CatalogKey, Compiled> byKey;

  /** By the literal prefix of the pattern, and then by the name of the policy. */
  private final SortedTree<Scope, PrefixTree<String, Compiled>> candidates;

  private PolicySet(
      SortedTree<CatalogKey, Compiled> byKey,
      SortedTree<Scope, PrefixTree<String, Compiled>> candidates) {
    this.byKey = byKey;
    this.candidates = candidates;
  }

  private PolicySet changed(Compiled compiled, boolean isAdded) {
    Policy policy = compiled.policy;
    Compiled value = isAdded ? compiled : null;
    var scopes = candidates;
    for (PolicyTarget target : PolicyTarget.values()) {
      if (compiled.appliesTo(target)) {
        var scope = new Scope(policy.getVirtualHost(), policy.getOperator(), target);
        var prefixes =
            scopes
                .getOrDefault(scope, new PrefixTree<>())
                .with(compiled.prefix, policy.getName(), value);
        scopes = scopes.with(scope, prefixes.isEmpty() ? null : prefixes);
      }
    }
    return new PolicySet(byKey.with(PolicyRules.key(policy), value), scopes);
  }

  private PolicySet without(Policy policy) {
    Compiled known = byKey.get(PolicyRules.key(policy));
    return known == null ? this : changed(known, false);
  }

  public static Policy decode(CatalogEntry entry) {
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
        .flatMap(policy ->
            Stream.ofNullable(policy.getDefinitionMap().get(PolicyKey.MESSAGE_TTL.text())))
        .mapToLong(Long::parseLong)
        .min();
  }

  @Override
  public PolicySet with(ChangePoliciesRequest change) {
    PolicySet set = this;
    for (Policy each : change.getDeleteList()) {
      set = set.without(each);
    }
    for (Policy each : change.getSetList()) {
      set = set.without(each).changed(Compiled.of(each), true);
    }
    return set;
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
    PolicySet outdated = ((PolicySet) earlier).notIn(this);
    PolicySet fresh = notIn((PolicySet) earlier);
    return queue ->
        PolicyQueue.of(queue)
            .filter(each -> usesAny(each, outdated.byKey.keySet()) || fresh.match(each).isPresent())
            .isPresent();
  }

  /** The policies that were added, replaced or removed, in their old and new forms. */
  Stream<Policy> differences(PolicySet earlier) {
    return Stream.concat(notIn(earlier).all().stream(), earlier.notIn(this).all().stream());
  }

  private PolicySet notIn(PolicySet other) {
    PolicySet set = EMPTY;
    for (CatalogKey key : byKey.changedKeys(other.byKey)) {
      Compiled ours = byKey.get(key);
      Compiled theirs = other.byKey.get(key);
      if (ours != null && (theirs == null || !ours.policy.equals(theirs.policy))) {
        set = set.changed(ours, true);
      }
    }
    return set;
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
    PrefixTree<String, Compiled> prefixes = candidates.get(scope);
    if (prefixes == null) {
      return null;
    }
    List<Compiled> ranked = new ArrayList<>();
    prefixes.forEachOf(name, (_, each) -> ranked.add(each));
    ranked.sort(RANK);
    for (Compiled each : ranked) {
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
