package dev.funes.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.AccessRule;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AccessRulePlanTest {
  private static final ResourcePattern ORDERS =
      new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.PREFIXED);

  private Set<String> excluded = Set.of();
  private AccessRulePlan plan;

  @Test
  void aRuleKeepsEveryPartOfItsAcl() {
    assertThat(convert(acl(ORDERS, "User:ann", AclPermissionType.ALLOW)))
        .containsExactly(
            new AccessRule(
                "ann",
                "192.0.2.1",
                AccessRule.ResourceType.TOPIC,
                "orders",
                AccessRule.Pattern.PREFIX,
                AccessRule.Operation.DESCRIBE,
                AccessRule.Effect.ALLOW));
    assertThat(plan.omitted()).isEmpty();
  }

  @Test
  void aRuleForTheClusterDoesNotKeepKafkasNameForIt() {
    var cluster = new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);

    assertThat(convert(acl(cluster, "User:ann", AclPermissionType.DENY)))
        .containsExactly(
            new AccessRule(
                "ann",
                "192.0.2.1",
                AccessRule.ResourceType.CLUSTER,
                AccessRule.ANY,
                AccessRule.Pattern.LITERAL,
                AccessRule.Operation.DESCRIBE,
                AccessRule.Effect.DENY));
  }

  @Test
  void denialsComeFirst() {
    assertThat(
            convert(
                acl(ORDERS, "User:*", AclPermissionType.ALLOW),
                acl(ORDERS, "User:bob", AclPermissionType.DENY)))
        .extracting(AccessRule::effect)
        .containsExactly(AccessRule.Effect.DENY, AccessRule.Effect.ALLOW);
  }

  @Test
  void aPermissionWithoutAnEquivalentIsReportedAndLeftOut() {
    var token = new ResourcePattern(ResourceType.DELEGATION_TOKEN, "t", PatternType.LITERAL);

    assertThat(
            convert(
                acl(token, "User:ann", AclPermissionType.ALLOW),
                acl(ORDERS, "Group:staff", AclPermissionType.ALLOW)))
        .isEmpty();
    assertThat(plan.omitted())
        .map(CheckedItem::result)
        .containsExactly(CheckedItem.Result.EXCLUDED, CheckedItem.Result.DIFFERENT);
    assertThat(plan.unsafe()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Group:guests",
        "User:CN=a,CN=b",
        "User:CN=a+OU=b",
        "User:CN=*",
        "User:CN=#0c0161",
        "User:CN=root"
      })
  void aDenialThatWouldMissItsUserForbidsTheCopy(String principal) {
    assertThat(convert(acl(ORDERS, principal, AclPermissionType.DENY))).isEmpty();
    assertThat(plan.unsafe())
        .map(CheckedItem::name)
        .containsExactly(principal + " deny describe topic-prefix orders from 192.0.2.1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "CN=bob | bob",
        "O=shop, cn=bob, C=DE | bob",
        "CN=Doe\\, Jo,O=shop | Doe, Jo",
        "1.2.840.113549.1.9.1=#1603614062,CN=bob | bob",
        "OU=a\\,CN\\=eve,CN=bob | bob",
        "uid=bob,ou=people | uid=bob,ou=people",
        "Ym9i== | Ym9i==",
        "a=\"\" | a=\"\"",
        "* | *"
      })
  void aDistinguishedNameBecomesItsCommonName(String name, String user) {
    assertThat(convert(acl(ORDERS, "User:" + name, AclPermissionType.DENY)))
        .map(AccessRule::principal)
        .containsExactly(user);
  }

  @ParameterizedTest
  @ValueSource(strings = {"User:bob", "User:CN=bob,OU=test"})
  void twoPrincipalsDoNotBecomeOneUser(String other) {
    AclBinding[] acls = {
      acl(ORDERS, "User:CN=bob,OU=prod", AclPermissionType.DENY),
      acl(ORDERS, other, AclPermissionType.ALLOW)
    };
    assertThat(convert(acls)).isEmpty();
    assertThat(plan.unsafe().getFirst().detail()).contains(other, "OU=prod", "same user bob");

    for (String name : List.of(other, plan.unsafe().getLast().name())) {
      excluded = Set.of(name);
      assertThat(convert(acls)).map(AccessRule::effect).containsExactly(AccessRule.Effect.DENY);
      assertThat(plan.unsafe()).isEmpty();
    }
  }

  private List<AccessRule> convert(AclBinding... acls) {
    plan =
        AccessRulePlan.of(Stream.of(acls).map(SourceAcl::new).toList(), excluded, Set.of("root"));
    return plan.copyable().stream().map(SourceAcl::toRule).toList();
  }

  private static AclBinding acl(
      ResourcePattern resource, String principal, AclPermissionType type) {
    return new AclBinding(
        resource, new AccessControlEntry(principal, "192.0.2.1", AclOperation.DESCRIBE, type));
  }
}
