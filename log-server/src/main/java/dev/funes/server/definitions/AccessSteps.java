package dev.funes.server.definitions;

import dev.funes.broker.security.AclMessages;
import dev.funes.proto.v1.AclEffect;
import dev.funes.proto.v1.AclFilter;
import dev.funes.proto.v1.AclRule;
import dev.funes.proto.v1.AddAclsRequest;
import dev.funes.proto.v1.RemoveAclsRequest;
import dev.funes.security.AccessRules;
import dev.funes.security.Acl;
import dev.funes.security.EffectiveRules;
import dev.funes.security.Grantee;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.security.Role;
import dev.funes.security.SecurityView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Orders the changes of access rules and roles, and rejects those that would lock the caller out.
 * Used for one request.
 */
final class AccessSteps {
  private static final int REQUEST_RULES_MAX = 1_000;

  /** Denials come first and go last, so that a step does not grant what the file withholds. */
  private enum Stage {
    NEW_DENYING_RULES,
    ROLES_THAT_DENY_MORE,
    NEW_ALLOWING_RULES,
    ROLES_THAT_ONLY_GROW,
    OTHER_ROLES,
    OLD_ALLOWING_RULES,
    DELETED_ROLES,
    ROLES_THAT_DENY_LESS,
    OLD_DENYING_RULES
  }

  /**
   * @param effect predicts the result
   * @param schedule adds the requests to the plan
   */
  private record Change(
      Stage stage,
      int line,
      String subject,
      UnaryOperator<SecurityView> effect,
      Runnable schedule) {}

  private final ClusterAccess cluster;
  private final Plan plan;
  private final List<Change> changes = new ArrayList<>();

  AccessSteps(ClusterAccess cluster, Plan plan) {
    this.cluster = cluster;
    this.plan = plan;
  }

  void changeRules(int line, List<AclRule> added, List<AclRule> removed) {
    changeRules(Stage.NEW_DENYING_RULES, line, only(added, AclEffect.ACL_EFFECT_DENY), true);
    changeRules(Stage.NEW_ALLOWING_RULES, line, only(added, AclEffect.ACL_EFFECT_ALLOW), true);
    changeRules(Stage.OLD_ALLOWING_RULES, line, only(removed, AclEffect.ACL_EFFECT_ALLOW), false);
    changeRules(Stage.OLD_DENYING_RULES, line, only(removed, AclEffect.ACL_EFFECT_DENY), false);
  }

  /** A null role stands for its deletion. */
  void changeRole(Role before, @Nullable Role after, Runnable schedule) {
    changes.add(
        new Change(
            stage(before, after),
            0,
            "role " + before.name(),
            view -> view.withRoles(view.roles().with(before.name(), after)),
            schedule));
  }

  /** Call this after the last change. */
  void addToPlan() {
    changes.sort(Comparator.comparing(Change::stage));
    if (cluster.isRestricted()) {
      requireNoLockout();
    }
    changes.forEach(change -> plan.at(change.line(), change.subject(), change.schedule()));
  }

  private void changeRules(Stage stage, int line, List<AclRule> rules, boolean adds) {
    if (rules.isEmpty()) {
      return;
    }
    UnaryOperator<SecurityView> effect =
        view -> {
          Set<Acl> all = new HashSet<>(view.acls());
          rules.stream().map(AclMessages::toAcl).forEach(adds ? all::add : all::remove);
          return view.withRules(new AccessRules(all));
        };
    Consumer<List<AclRule>> request = adds ? this::add : this::remove;
    Runnable schedule =
        () -> rules.stream().gather(Gatherers.windowFixed(REQUEST_RULES_MAX)).forEach(request);
    changes.add(new Change(stage, line, AccessRuleSection.KEY, effect, schedule));
  }

  private void add(List<AclRule> rules) {
    var request = AddAclsRequest.newBuilder().addAllRules(rules).build();
    plan.step(
        Plan.Phase.ACCESS_RULES,
        () -> cluster.broker().security().addAcls(cluster.context(), request));
  }

  private void remove(List<AclRule> rules) {
    var request =
        RemoveAclsRequest.newBuilder()
            .addAllFilters(rules.stream().map(AccessSteps::filter).toList())
            .build();
    plan.step(
        Plan.Phase.ACCESS_RULES,
        () -> cluster.broker().security().removeAcls(cluster.context(), request));
  }

  /** Each step needs the caller's permission, so it must also last between the steps. */
  private void requireNoLockout() {
    SecurityView view = cluster.view().security();
    Change losing = null;
    for (Change change : changes) {
      view = change.effect().apply(view);
      if (losing == null && missing(view) != null) {
        losing = change;
      }
    }
    if (losing != null) {
      Operation lost = missing(view);
      String caller = cluster.context().principal().name();
      String problem =
          lost == null
              ? "%s would lose its permissions on the cluster before a later change restores them; apply that change first"
                  .formatted(caller)
              : "%s would lose %s on the cluster, and could not undo that; keep the permission, or apply the file as a super-user"
                  .formatted(caller, lost);
      plan.at(
          losing.line(),
          losing.subject(),
          () -> {
            throw Plan.invalid(problem);
          });
    }
  }

  private @Nullable Operation missing(SecurityView view) {
    EffectiveRules rules = view.rulesOf(Grantee.of(cluster.context().principal()));
    String host = cluster.context().connection().host();
    return Stream.of(Operation.ALTER, Operation.DESCRIBE)
        .filter(needed -> !rules.decide(host, needed, Resource.CLUSTER).allowed())
        .findFirst()
        .orElse(null);
  }

  private static Stage stage(Role before, @Nullable Role changed) {
    Role after = changed == null ? Role.empty(before.name()) : changed;
    if (deniesMore(before, after)) {
      return Stage.ROLES_THAT_DENY_LESS;
    }
    if (deniesMore(after, before)) {
      return Stage.ROLES_THAT_DENY_MORE;
    }
    if (changed == null) {
      return Stage.DELETED_ROLES;
    }
    boolean onlyGrows =
        after.members().containsAll(before.members())
            && after.rules().all().containsAll(before.rules().all());
    return onlyGrows ? Stage.ROLES_THAT_ONLY_GROW : Stage.OTHER_ROLES;
  }

  /** True if the first role denies some member something that the second does not. */
  private static boolean deniesMore(Role role, Role other) {
    List<Acl> denials =
        role.rules().all().stream().filter(rule -> rule.effect() == Acl.Effect.DENY).toList();
    return !denials.isEmpty()
        && !role.members().isEmpty()
        && !(other.rules().all().containsAll(denials)
            && other.members().containsAll(role.members()));
  }

  private static List<AclRule> only(List<AclRule> rules, AclEffect effect) {
    return rules.stream().filter(rule -> rule.getEffect() == effect).toList();
  }

  private static AclFilter filter(AclRule rule) {
    return AclFilter.newBuilder()
        .setPrincipal(rule.getPrincipal())
        .setHost(rule.getHost())
        .setResourceType(rule.getResourceType())
        .setResourceName(rule.getResourceName())
        .setPattern(rule.getPattern())
        .setOperation(rule.getOperation())
        .setEffect(rule.getEffect())
        .build();
  }
}
