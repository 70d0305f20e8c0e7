package dev.funes.server.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.security.AccessRules;
import dev.funes.security.Acl;
import dev.funes.security.Acl.Effect;
import dev.funes.security.Acl.Pattern;
import dev.funes.security.EffectiveRules;
import dev.funes.security.Grantee;
import dev.funes.security.MqttRuleFilter.Scope;
import dev.funes.security.MqttTopicAccess;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.security.ResourceType;
import dev.funes.security.Role;
import dev.funes.security.RoleMember;
import dev.funes.security.Roles;
import dev.funes.server.definitions.AccessChange.Edit;
import dev.funes.server.definitions.AccessChange.RoleEdit;
import dev.funes.server.definitions.AccessChange.RuleEdit;
import dev.funes.server.definitions.AccessOrder.Step;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Takes the steps between two states, and lets the real rules decide every request after each. */
final class AccessOrderTest {
  private static final List<String> ROLES = List.of("a", "b", "c");
  private static final List<String> HOSTS = List.of("10.0.0.1", "10.0.0.2");
  private static final List<RoleMember> MEMBERS =
      List.of(RoleMember.user("ann"), RoleMember.user("bob"), RoleMember.tokenGroup("ops"));
  private static final List<Grantee> GRANTEES =
      List.of(
          Grantee.of("ann", List.of()),
          Grantee.of("ann", List.of("ops")),
          Grantee.of("bob", List.of()),
          Grantee.of("eve", List.of("ops")));
  private static final List<Operation> OPERATIONS =
      List.of(Operation.READ, Operation.WRITE, Operation.DESCRIBE);

  private record State(AccessRules direct, Roles roles) {
    State after(Edit edit) {
      return switch (edit) {
        case RoleEdit(Role before, Role after) ->
            new State(direct, roles.with(before.name(), after));
        case RuleEdit(List<Acl> rules, boolean adds) -> {
          Set<Acl> all = new HashSet<>(direct.all());
          rules.forEach(adds ? all::add : all::remove);
          yield new State(new AccessRules(all), roles);
        }
      };
    }

    BitSet allowed() {
      BitSet allowed = new BitSet();
      int request = 0;
      for (Grantee grantee : GRANTEES) {
        EffectiveRules rules = new EffectiveRules(grantee.name(), direct, roles.of(grantee));
        for (String host : HOSTS) {
          for (Operation operation : OPERATIONS) {
            for (String topic : List.of("t", "tu", "u")) {
              allowed.set(
                  request++, rules.decide(host, operation, Resource.topic(topic)).allowed());
            }
            MqttTopicAccess mqtt = rules.mqttTopics(host, "", operation);
            allowed.set(request++, mqtt.decide("m/1", Scope.NAME).allowed());
          }
        }
      }
      return allowed;
    }
  }

  @Test
  void noStepAllowsWhatBothStatesDenyOrSilentlyDeniesWhatBothAllow() {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    System.out.println("AccessOrderTest: -Dfunes.seed=" + seed);
    Random random = new Random(seed);
    int splits = 0;
    for (int i = 0; i < 1_000; i++) {
      State first = randomState(random, new State(AccessRules.NONE, Roles.NONE));
      State last = randomState(random, first);

      List<Step> steps = check(first, last, "seed %d, case %d".formatted(seed, i));

      splits += steps.size() - edits(first, last).size();
    }
    assertThat(splits).isPositive();
  }

  @Test
  void usersSwapRolesWithoutLosingWhatBothRolesAllow() {
    State first = state(role("a", "ann", "+t"), role("b", "bob", "+t +u"));
    State last = state(role("a", "bob", "+t"), role("b", "ann", "+t +u"));

    assertThat(check(first, last, "")).hasSize(3).noneMatch(Step::mayInterrupt);
  }

  @Test
  void rolesSwapRulesWithoutAnInterruption() {
    State first = state(role("a", "ann", "+t -u"), role("b", "ann", "+u -tu"));
    State last = state(role("a", "ann", "+u -tu"), role("b", "ann", "+t -u"));

    assertThat(check(first, last, "")).noneMatch(Step::mayInterrupt);
  }

  @Test
  void rolesWithUnrelatedRulesChangeInOneStepEach() {
    State first = state(role("a", "ann", "+t -v"), role("b", "ann", "+u -w"));
    State last = state(role("a", "ann bob", "+t -v"), role("b", "ann bob", "+u -w"));

    assertThat(check(first, last, "")).hasSize(2).noneMatch(Step::mayInterrupt);
  }

  @Test
  void rolesThatDenyWhatTheOtherAllowsAreCreatedAndDeletedInStages() {
    State none = new State(AccessRules.NONE, Roles.NONE);
    State both = state(role("a", "ann", "+t -u"), role("b", "ann", "+u -t"));

    assertThat(check(none, both, "")).hasSize(3).noneMatch(Step::mayInterrupt);
    assertThat(check(both, none, "")).hasSize(3).noneMatch(Step::mayInterrupt);
  }

  @Test
  void anInterruptionIsReportedWhereNoOrderAvoidsIt() {
    State first = state(role("a", "ann", "+t -u"), role("b", "bob", "+u -t"));
    State last = state(role("a", "ann eve", "+t -u"), role("b", "bob eve", "+u -t"));

    assertThat(check(first, last, "")).hasSize(3).filteredOn(Step::mayInterrupt).hasSize(1);
  }

  private static List<Step> check(State first, State last, String description) {
    BitSet either = first.allowed();
    BitSet both = (BitSet) either.clone();
    BitSet atLast = last.allowed();
    both.and(atLast);
    either.or(atLast);
    List<Step> steps = AccessOrder.of(edits(first, last));
    State state = first;
    boolean isReported = false;
    for (Step step : steps) {
      state = state.after(step.edit());
      isReported |= step.mayInterrupt();
      BitSet gained = state.allowed();
      BitSet lost = (BitSet) both.clone();
      lost.andNot(gained);
      gained.andNot(either);
      assertThat(gained.isEmpty()).as("%s: %s allows %s", description, step, gained).isTrue();
      assertThat(isReported || lost.isEmpty())
          .as("%s: %s denies %s", description, step, lost)
          .isTrue();
    }
    assertThat(edits(state, last)).as(description).isEmpty();
    return steps;
  }

  private static List<Edit> edits(State first, State last) {
    List<Edit> edits = new ArrayList<>();
    for (String name : ROLES) {
      Role before = first.roles.get(name);
      Role after = last.roles.get(name);
      if (!Objects.equals(before, after)) {
        edits.add(new RoleEdit(before == null ? Role.empty(name) : before, after));
      }
    }
    for (boolean adds : List.of(false, true)) {
      Set<Acl> rules = new HashSet<>((adds ? last : first).direct.all());
      rules.removeAll((adds ? first : last).direct.all());
      for (Effect effect : Effect.values()) {
        List<Acl> changed = AccessChange.only(rules, effect).sorted().toList();
        if (!changed.isEmpty()) {
          edits.add(new RuleEdit(changed, adds));
        }
      }
    }
    return edits;
  }

  /** Keeps some of the former state. */
  private static State randomState(Random random, State former) {
    Roles roles = Roles.NONE;
    for (String name : ROLES) {
      Role old = former.roles.get(name);
      Set<RoleMember> members = new HashSet<>();
      MEMBERS.stream().filter(_ -> random.nextBoolean()).forEach(members::add);
      AccessRules rules = randomRules(random, old == null ? AccessRules.NONE : old.rules(), "*");
      int kept = old == null ? 0 : random.nextInt(3);
      if (random.nextInt(8) > 0) {
        roles =
            roles.with(
                name,
                new Role(
                    name, kept == 1 ? old.rules() : rules, kept == 2 ? old.members() : members));
      }
    }
    return new State(randomRules(random, former.direct, "*", "ann", "bob"), roles);
  }

  private static AccessRules randomRules(Random random, AccessRules former, String... principals) {
    Set<Acl> rules = new HashSet<>();
    former.all().stream().sorted().filter(_ -> random.nextBoolean()).forEach(rules::add);
    for (int left = random.nextInt(4); left > 0; left--) {
      String name = pick(random, "t", "t", "tu", "u", "*", "m/#", "m/1", "exchange.amq.topic");
      boolean isMqtt = name.startsWith("m/");
      boolean isPrefix = !isMqtt && !name.equals("*") && random.nextInt(3) == 0;
      rules.add(
          new Acl(
              pick(random, principals),
              pick(random, "*", "*", "*", HOSTS.getFirst(), HOSTS.getLast()),
              isMqtt ? ResourceType.MQTT_TOPIC : ResourceType.TOPIC,
              name,
              isPrefix ? Pattern.PREFIX : Pattern.LITERAL,
              Operation.valueOf(pick(random, "READ", "READ", "WRITE", "DESCRIBE", "ALL")),
              random.nextInt(3) == 0 ? Effect.DENY : Effect.ALLOW));
    }
    return new AccessRules(rules);
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static State state(Role first, Role second) {
    return new State(
        AccessRules.NONE, Roles.NONE.with(first.name(), first).with(second.name(), second));
  }

  /** A rule is a topic after '+' to allow reading it, or after '-' to deny that. */
  private static Role role(String name, String users, String rules) {
    List<Acl> parsed =
        Stream.of(rules.split(" ", -1))
            .map(word ->
                new Acl(
                    "*",
                    "*",
                    ResourceType.TOPIC,
                    word.substring(1),
                    Pattern.LITERAL,
                    Operation.READ,
                    word.startsWith("+") ? Effect.ALLOW : Effect.DENY))
            .toList();
    return new Role(
        name,
        new AccessRules(parsed),
        Stream.of(users.split(" ", -1)).map(RoleMember::user).collect(Collectors.toSet()));
  }
}
