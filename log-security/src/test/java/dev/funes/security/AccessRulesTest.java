package dev.funes.security;

import static dev.funes.security.Acl.Effect.ALLOW;
import static dev.funes.security.Acl.Effect.DENY;
import static dev.funes.security.Acl.Pattern.LITERAL;
import static dev.funes.security.Acl.Pattern.PREFIX;
import static dev.funes.security.Operation.ALL;
import static dev.funes.security.Operation.ALTER;
import static dev.funes.security.Operation.ALTER_CONFIGS;
import static dev.funes.security.Operation.CREATE;
import static dev.funes.security.Operation.DELETE;
import static dev.funes.security.Operation.DESCRIBE;
import static dev.funes.security.Operation.DESCRIBE_CONFIGS;
import static dev.funes.security.Operation.READ;
import static dev.funes.security.Operation.WRITE;
import static dev.funes.security.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AccessRulesTest {
  private static final String HOST = "127.0.0.1";

  @Test
  void aRuleAppliesOnlyToItsPrincipalHostAndResource() {
    Acl rule = new Acl("ann", HOST, TOPIC, "pay", LITERAL, READ, ALLOW);
    AccessRules rules = new AccessRules(List.of(rule));

    assertThat(
            new EffectiveRules("ann", rules, List.of()).decide(HOST, READ, Resource.topic("pay")))
        .isEqualTo(new Decision(true, rule));
    assertThat(
            List.of(
                new EffectiveRules("bob", rules, List.of())
                    .decide(HOST, READ, Resource.topic("pay")),
                new EffectiveRules("ann", rules, List.of())
                    .decide("127.0.0.2", READ, Resource.topic("pay")),
                new EffectiveRules("ann", rules, List.of())
                    .decide(HOST, WRITE, Resource.topic("pay")),
                new EffectiveRules("ann", rules, List.of())
                    .decide(HOST, READ, Resource.group("pay")),
                new EffectiveRules("ann", rules, List.of())
                    .decide(HOST, READ, Resource.topic("payments")),
                new EffectiveRules("ann", rules, List.of())
                    .decide(HOST, READ, Resource.topic("*"))))
        .containsOnly(Decision.NO_RULE);
  }

  @Test
  void aPrefixMatchesNamesThatStartWithIt() {
    Acl rule = rule("pay", PREFIX, READ, ALLOW);

    assertThat(Stream.of("pa", "pay", "payments", "repay", "Pay", ""))
        .filteredOn(topic -> decide(READ, topic, rule).allowed())
        .containsExactly("pay", "payments");
  }

  @Test
  void denyWinsOverAMoreSpecificAllow() {
    Acl allow = rule("payments", LITERAL, READ, ALLOW);
    for (Acl deny :
        List.of(
            rule("p", PREFIX, ALL, DENY),
            new Acl("*", HOST, TOPIC, "*", LITERAL, READ, DENY),
            rule("payments", LITERAL, READ, DENY))) {
      assertThat(decide(READ, "payments", allow, deny)).isEqualTo(new Decision(false, deny));
    }
  }

  @Test
  void denyingAllDeniesUnprotect() {
    Acl allow = rule("pay", LITERAL, Operation.UNPROTECT, ALLOW);
    Acl deny = rule("pay", LITERAL, ALL, DENY);

    assertThat(decide(Operation.UNPROTECT, "pay", allow, deny))
        .isEqualTo(new Decision(false, deny));
  }

  @Test
  void onlyAllowImpliesOtherOperations() {
    for (Operation operation : List.of(READ, WRITE, DELETE, ALTER)) {
      assertThat(allowedBy(operation)).containsExactlyInAnyOrder(operation, DESCRIBE);
    }
    assertThat(allowedBy(ALTER_CONFIGS)).containsExactlyInAnyOrder(ALTER_CONFIGS, DESCRIBE_CONFIGS);
    assertThat(allowedBy(CREATE)).containsExactly(CREATE);
    assertThat(allowedBy(ALL))
        .containsExactlyElementsOf(EnumSet.complementOf(EnumSet.of(Operation.UNPROTECT)));
    assertThat(allowedBy(Operation.UNPROTECT)).containsExactly(Operation.UNPROTECT);

    Acl all = rule("t", LITERAL, ALL, ALLOW);
    assertThat(decide(DESCRIBE, "t", all, rule("t", LITERAL, READ, DENY)).allowed()).isTrue();
  }

  @Test
  void someNameIsAllowedUnlessEveryAllowIsOverridden() {
    Acl prefix = rule("pay", PREFIX, WRITE, ALLOW);
    Acl literal = rule("pay", LITERAL, WRITE, ALLOW);
    Acl wildcard = rule("*", LITERAL, ALL, ALLOW);

    assertThat(writesAny(prefix, rule("pay", LITERAL, WRITE, DENY))).isTrue();
    assertThat(writesAny(prefix, rule("paym", PREFIX, WRITE, DENY))).isTrue();
    assertThat(writesAny(wildcard, rule("p", PREFIX, WRITE, DENY))).isTrue();
    assertThat(writesAny(prefix, literal, rule("pa", PREFIX, ALL, DENY))).isFalse();
    assertThat(writesAny(literal, rule("pay", LITERAL, WRITE, DENY))).isFalse();
    assertThat(writesAny(wildcard, prefix, rule("*", LITERAL, WRITE, DENY))).isFalse();
    assertThat(writesAny(rule("pay", LITERAL, READ, ALLOW))).isFalse();
  }

  @Test
  void findsEachOfTenThousandRules() {
    List<Acl> all =
        IntStream.range(0, 10_000)
            .mapToObj(i -> rule("t" + i + ".", i % 2 == 0 ? PREFIX : LITERAL, READ, ALLOW))
            .toList();
    AccessRules rules = new AccessRules(all);

    assertThat(all)
        .allMatch(rule ->
            rule.equals(
                new EffectiveRules("ann", rules, List.of())
                    .decide(HOST, READ, Resource.topic(rule.resourceName()))
                    .rule()));
  }

  private static Stream<Operation> allowedBy(Operation granted) {
    return Stream.of(Operation.values())
        .filter(operation -> decide(operation, "t", rule("t", LITERAL, granted, ALLOW)).allowed());
  }

  private static boolean writesAny(Acl... rules) {
    return new EffectiveRules("ann", new AccessRules(List.of(rules)), List.of())
        .allowsAny(HOST, WRITE, TOPIC);
  }

  private static Decision decide(Operation operation, String topic, Acl... rules) {
    return new EffectiveRules("ann", new AccessRules(List.of(rules)), List.of())
        .decide(HOST, operation, Resource.topic(topic));
  }

  private static Acl rule(
      String name, Acl.Pattern pattern, Operation operation, Acl.Effect effect) {
    return new Acl("ann", Acl.ANY, TOPIC, name, pattern, operation, effect);
  }
}
