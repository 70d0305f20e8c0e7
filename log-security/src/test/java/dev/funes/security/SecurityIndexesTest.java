package dev.funes.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.collect.SortedTree;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SecurityIndexesTest {
  private final Random random = new Random(1);

  @Test
  void rulesAgreeWithAListAfterEachChange() {
    Set<Acl> model = new LinkedHashSet<>();
    AccessRules rules = AccessRules.NONE;
    for (int step = 0; step < 2_000; step++) {
      Acl added =
          new Acl(
              any("ann", "bob", "*"),
              any("*", "::1"),
              any(ResourceType.TOPIC, ResourceType.GROUP),
              any("a", "ab", "b", "*"),
              any(Acl.Pattern.values()),
              any(Operation.ALL, Operation.READ, Operation.WRITE),
              any(Acl.Effect.values()));
      model.add(added);
      rules = rules.with(added);
      var selector =
          new AclSelector(
              any("ann", "bob", "*", null),
              null,
              any(ResourceType.TOPIC, null),
              any("a", "ab", null),
              any(AclSelector.Names.values()),
              null,
              null);
      List<Acl> selected = model.stream().filter(selector::matches).toList();
      assertThat(rules.select(List.of(selector, selector))).isEqualTo(selected);
      for (Acl rule : selected) {
        model.remove(rule);
        rules = rules.without(rule);
      }

      assertThat(rules.oldestFirst()).isEqualTo(List.copyOf(model));
      assertThat(rules.principals())
          .isEqualTo(model.stream().map(Acl::principal).collect(Collectors.toSet()));
      String name = any("a", "ab", "abc", "c");
      var applying =
          new AclSelector(
              null, null, ResourceType.TOPIC, name, AclSelector.Names.MATCH, null, null);
      Set<Acl.Effect> effects =
          model.stream()
              .filter(applying::matches)
              .filter(
                  rule -> !rule.principal().equals("bob") && rule.operation() != Operation.WRITE)
              .map(Acl::effect)
              .collect(Collectors.toSet());
      assertThat(
              new EffectiveRules("ann", rules, List.of())
                  .decide("::1", Operation.READ, Resource.topic(name))
                  .allowed())
          .isEqualTo(effects.equals(Set.of(Acl.Effect.ALLOW)));
    }
  }

  @Test
  void theIndexOfPermissionsAgreesWithTheUsersAfterEachChange() {
    UserTable users = SecurityView.EMPTY.users();
    for (int step = 0; step < 1_000; step++) {
      String name = any("ann", "bob");
      User old = users.getOrDefault(name, new User(name, Map.of(), 1));
      var key = new HostPermission.Key(any("a", "b", "c"), any("x", null));
      var permissions =
          SortedTree.copyOf(old.account().permissions())
              .with(key, any(new HostPermission(key, "", "", any("", ".*")), null));
      users =
          users.with(
              name,
              random.nextInt(10) == 0
                  ? null
                  : old.withAccount(new RabbitAccount(false, null, List.of(), permissions)));

      List<HostPermission> all =
          users.from("").flatMap(user -> user.account().sortedPermissions().stream()).toList();
      assertThat(users.permissionChars())
          .isEqualTo(all.stream().mapToLong(HostPermission::sizeChars).sum());
      assertThat(users.virtualHosts())
          .isEqualTo(
              all.stream().map(each -> each.key().virtualHost()).collect(Collectors.toSet()));
      assertThat(users.withPermissionIn("a"))
          .isEqualTo(
              users
                  .from("")
                  .filter(user ->
                      user.account().permission("a", null) != null
                          || user.account().permission("a", "x") != null)
                  .toList());
    }
  }

  @SafeVarargs
  private <T> T any(T... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
