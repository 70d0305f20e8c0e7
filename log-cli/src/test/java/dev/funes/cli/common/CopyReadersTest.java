package dev.funes.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.AccessRule;
import dev.funes.client.Role;
import dev.funes.client.RoleMember;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyReadersTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ALLOW READ * *, DENY READ bob * | ALLOW READ * *                     | 1 | 1 | 0
          DENY ALL bob *                  | ALLOW ALL bob ::1                  | 1 | 1 | 0
          DENY READ * ::1                 | ALLOW READ bob *                   | 1 | 1 | 1
          DENY READ bob ::1               | ALLOW READ bob ::2                 | 1 | 0 | 1
          DENY READ bob *                 | ALLOW WRITE bob *                  | 1 | 0 | 0
          DENY READ bob *                 | ALLOW READ bob *, DENY ALL bob ::1 | 1 | 1 | 0
          DENY READ bob ::1               | ALLOW READ bob *, DENY ALL * *     | 0 | 0 | 0
          DENY WRITE bob *, ALLOW ALL * * | ALLOW READ bob *                   | 0 | 0 | 0
          ALLOW READ ann *                | ALLOW READ * *                     | 0 | 0 | 1
          """)
  void findsWhoGainsAccess(String source, String copy, int missing, int bypassed, int added) {
    var readers = new CopyReaders(rules(source), rules(copy), new RuleOwners());

    assertThat(readers.missingDenials()).hasSize(missing);
    assertThat(readers.bypassedDenials()).hasSize(bypassed);
    assertThat(readers.newReaders()).hasSize(added);
  }

  /** The role "barred" is denied the source, and the role "readers" may read the copy. */
  @ParameterizedTest
  @CsvSource({
    "bob, bob, 1",
    "bob, ann, 0",
    "@temps, ann, 1",
    "bob, @staff, 1",
    ", @staff, 0",
    "@temps, , 0"
  })
  void rolesBypassADenialIfSomeoneMayHaveBoth(String barred, String reader, int bypassed) {
    var owners = new RuleOwners();
    var readers =
        new CopyReaders(
            owners.combine(List.of(), List.of(role("barred", "DENY READ * *", barred))),
            owners.combine(List.of(), List.of(role("readers", "ALLOW READ * *", reader))),
            owners);

    assertThat(readers.missingDenials())
        .extracting(denial -> RuleOwners.role(denial.principal()))
        .containsExactly("barred");
    assertThat(readers.bypassedDenials()).hasSize(bypassed);
  }

  @Test
  void aDenialOfARoleCoversItsUsers() {
    var owners = new RuleOwners();
    List<Role> barred = List.of(role("barred", "DENY READ * *", "bob"));
    var readers =
        new CopyReaders(
            rules("DENY READ bob *, DENY READ barred *"),
            owners.combine(rules("ALLOW READ * *"), barred),
            owners);

    assertThat(readers.bypassedDenials())
        .extracting(AccessRule::principal)
        .containsExactly("barred");
  }

  private static Role role(String name, String rules, String member) {
    return new Role(
        name,
        rules(rules),
        Stream.ofNullable(member)
            .map(each -> each.startsWith("@") ? RoleMember.tokenGroup(each) : RoleMember.user(each))
            .toList());
  }

  private static List<AccessRule> rules(String text) {
    return Stream.of(text.split(", ", -1))
        .map(each -> each.split(" ", -1))
        .map(words ->
            new AccessRule(
                words[2],
                words[3],
                AccessRule.ResourceType.TOPIC,
                "t",
                AccessRule.Pattern.LITERAL,
                AccessRule.Operation.valueOf(words[1]),
                AccessRule.Effect.valueOf(words[0])))
        .toList();
  }
}
