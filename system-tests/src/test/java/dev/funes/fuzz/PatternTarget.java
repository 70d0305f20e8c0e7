package dev.funes.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.BrokerException;
import dev.funes.broker.group.coordinator.TopicPattern;
import dev.funes.broker.policy.PolicyRules;
import dev.funes.proto.v1.Policy;
import java.nio.file.Path;
import java.util.List;

/** A regular expression for names, also as the pattern of a policy. */
final class PatternTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds(Path node) {
    return FuzzTarget.utf8(
        "^a\\.(?!b|[)])(?=.*c).*(?<!d)$|^((?!e).)*$",
        "(?i)(or|[^a-f[:digit:]]){2,30}\\Q.(\\E\\pL*",
        "^((?P<n>a?){9}\\x{41}){9,}\\p{Greek}[]\\x{100}-\\x{200}]$");
  }

  @Override
  public void parse(byte[] input) {
    try {
      var _ =
          PolicyRules.checked(
              Policy.newBuilder().setName("p").setPattern(new String(input, UTF_8)).build());
    } catch (BrokerException rejected) {
      // The two accept different expressions.
    }
    TopicPattern pattern;
    try {
      pattern = TopicPattern.of(new String(input, UTF_8));
    } catch (IllegalArgumentException rejected) {
      return;
    }
    var _ = pattern.occursIn("orders.eu-1");
  }
}
