package dev.funes.cli.common;

import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Effect;
import dev.funes.client.AccessRule.Operation;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Compares who may read a topic and who may read its copy, given the rules that match each name.
 */
record CopyReaders(List<AccessRule> source, List<AccessRule> copy) {
  /** The denials of reading the source that do not apply to the copy. */
  List<AccessRule> missingDenials() {
    return reads(source, Effect.DENY)
        .filter(denial -> !covered(denial, copy, Effect.DENY))
        .toList();
  }

  /** The missing denials whose users a rule allows to read the copy. */
  List<AccessRule> bypassedDenials() {
    return missingDenials().stream()
        .filter(
            denial ->
                grants()
                    .anyMatch(
                        grant -> both(grant, denial, (a, b) -> includes(a, b) || includes(b, a))))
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

  private static boolean covered(AccessRule rule, List<AccessRule> rules, Effect effect) {
    return reads(rules, effect).anyMatch(each -> both(each, rule, CopyReaders::includes));
  }

  private static Stream<AccessRule> reads(List<AccessRule> rules, Effect effect) {
    return rules.stream()
        .filter(each -> each.effect() == effect)
        .filter(each -> each.operation() == Operation.READ || each.operation() == Operation.ALL);
  }

  private static boolean both(
      AccessRule first, AccessRule second, BiPredicate<String, String> relation) {
    return relation.test(first.principal(), second.principal())
        && relation.test(first.host(), second.host());
  }

  private static boolean includes(String wider, String narrower) {
    return wider.equals(AccessRule.ANY) || wider.equals(narrower);
  }
}
