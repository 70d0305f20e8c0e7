package dev.funes.cli.common;

import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Effect;
import dev.funes.client.AccessRule.Operation;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares who may read a topic and who may read its copy, given the rules that match each name.
 */
record CopyReaders(List<AccessRule> source, List<AccessRule> copy, RuleOwners owners) {
  /** The denials of reading the source that do not apply to the copy. */
  List<AccessRule> missingDenials() {
    return reads(source, Effect.DENY)
        .filter(denial -> !covered(denial, copy, Effect.DENY))
        .toList();
  }

  /** The missing denials whose users a rule allows to read the copy. */
  List<AccessRule> bypassedDenials() {
    return missingDenials().stream()
        .filter(denial -> grants().anyMatch(grant -> overlap(grant, denial)))
        .toList();
  }

  /** The principals who may read the copy, and whom the source's rules neither allow nor deny. */
  List<String> newReaders() {
    return grants()
        .filter(
            grant -> !covered(grant, source, Effect.ALLOW) && !covered(grant, source, Effect.DENY))
        .map(AccessRule::principal)
        .distinct()
        .toList();
  }

  private Stream<AccessRule> grants() {
    return reads(copy, Effect.ALLOW).filter(grant -> !covered(grant, copy, Effect.DENY));
  }

  private boolean covered(AccessRule rule, List<AccessRule> rules, Effect effect) {
    return reads(rules, effect)
        .anyMatch(each ->
            owners.includes(each.principal(), rule.principal())
                && includes(each.host(), rule.host()));
  }

  private static Stream<AccessRule> reads(List<AccessRule> rules, Effect effect) {
    return rules.stream()
        .filter(each -> each.effect() == effect)
        .filter(each -> each.operation() == Operation.READ || each.operation() == Operation.ALL);
  }

  private boolean overlap(AccessRule first, AccessRule second) {
    return owners.overlap(first.principal(), second.principal())
        && (includes(first.host(), second.host()) || includes(second.host(), first.host()));
  }

  private static boolean includes(String wider, String narrower) {
    return wider.equals(AccessRule.ANY) || wider.equals(narrower);
  }
}
