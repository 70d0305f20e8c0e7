package dev.funes.security;

import dev.funes.collect.GroupedTree;
import dev.funes.collect.HashedTree;
import dev.funes.collect.SortedTree;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Access rules, indexed for {@link EffectiveRules}. Immutable; adding or removing a rule takes
 * logarithmic time.
 */
public final class AccessRules {
  public static final AccessRules NONE =
      new AccessRules(new SortedTree<>(), new GroupedTree<>(), new HashedTree<>(), 0);

  private record Scope(String principal, String host, ResourceType type)
      implements Comparable<Scope> {
    @Override
    public int compareTo(Scope other) {
      int order = principal.compareTo(other.principal);
      order = order != 0 ? order : host.compareTo(other.host);
      return order != 0 ? order : type.compareTo(other.type);
    }
  }

  /** Rules are numbered in the order in which they were added. */
  private record Numbered(Long number, Acl rule) {}

  private final SortedTree<Acl, Numbered> sorted;
  private final GroupedTree<String, Long, Acl> byPrincipal;
  private final HashedTree<Scope, ScopeRules> scopes;
  private final long lastNumber;

  private AccessRules(
      SortedTree<Acl, Numbered> sorted,
      GroupedTree<String, Long, Acl> byPrincipal,
      HashedTree<Scope, ScopeRules> scopes,
      long lastNumber) {
    this.sorted = sorted;
    this.byPrincipal = byPrincipal;
    this.scopes = scopes;
    this.lastNumber = lastNumber;
  }

  public AccessRules(Collection<Acl> rules) {
    AccessRules all = NONE;
    for (Acl rule : rules) {
      all = all.with(rule);
    }
    this.sorted = all.sorted;
    this.byPrincipal = all.byPrincipal;
    this.scopes = all.scopes;
    this.lastNumber = all.lastNumber;
  }

  public AccessRules with(Acl rule) {
    return sorted.containsKey(rule) ? this : changed(lastNumber + 1, rule, true);
  }

  public AccessRules without(Acl rule) {
    Numbered known = sorted.get(rule);
    return known == null ? this : changed(known.number, rule, false);
  }

  private AccessRules changed(Long number, Acl rule, boolean isAdded) {
    Scope scope = new Scope(rule.principal(), rule.host(), rule.resourceType());
    ScopeRules rules = scopes.getOrDefault(scope, ScopeRules.EMPTY).changed(number, rule, isAdded);
    return new AccessRules(
        sorted.with(rule, isAdded ? new Numbered(number, rule) : null),
        byPrincipal.with(rule.principal(), number, isAdded ? rule : null),
        scopes.with(scope, rules.isEmpty() ? null : rules),
        Math.max(lastNumber, number));
  }

  /** The rules in their natural order. */
  public Set<Acl> all() {
    return sorted.keySet();
  }

  public List<Acl> oldestFirst() {
    return inOrderOfAge(sorted.values().stream());
  }

  public Set<String> principals() {
    return byPrincipal.groups();
  }

  /** The rules that have exactly this principal, oldest first. */
  public Collection<Acl> ofPrincipal(String principal) {
    return byPrincipal.get(principal).values();
  }

  /** The rules that any selector matches, oldest first. One without a principal reads all rules. */
  public List<Acl> select(List<AclSelector> selectors) {
    return inOrderOfAge(
        selectors.stream()
            .flatMap(selector -> candidates(selector).filter(each -> selector.matches(each.rule)))
            .distinct());
  }

  private Stream<Numbered> candidates(AclSelector selector) {
    String principal = selector.principal();
    ResourceType type = selector.resourceType();
    String name = selector.resourceName();
    if (principal == null) {
      return sorted.values().stream();
    }
    if (type == null || name == null || selector.names() == AclSelector.Names.MATCH) {
      return ofPrincipal(principal).stream().map(rule -> Objects.requireNonNull(sorted.get(rule)));
    }
    Acl lowest =
        new Acl(
            principal,
            "",
            type,
            name,
            Acl.Pattern.LITERAL,
            List.of(Operation.values()).getFirst(),
            Acl.Effect.ALLOW);
    return sorted
        .from(
            lowest, rule -> rule.principal().equals(principal) && rule.resourceName().equals(name))
        .stream();
  }

  private static List<Acl> inOrderOfAge(Stream<Numbered> rules) {
    return rules.sorted(Comparator.comparing(Numbered::number)).map(Numbered::rule).toList();
  }

  /** Null if no rule has exactly this principal, host and type. */
  @Nullable ScopeRules scope(String principal, String host, ResourceType type) {
    return scopes.get(new Scope(principal, host, type));
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof AccessRules that
            && sorted.size() == that.sorted.size()
            && oldestFirst().equals(that.oldestFirst()));
  }

  @Override
  public int hashCode() {
    return all().hashCode();
  }
}
