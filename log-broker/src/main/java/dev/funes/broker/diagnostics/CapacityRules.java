package dev.funes.broker.diagnostics;

import dev.funes.broker.Capacity;
import dev.funes.proto.v1.Finding;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Locale;

/** Checks how much of each {@link Capacity} a node uses. */
final class CapacityRules {
  private static final String CODE = "capacity";
  private static final int WARNING_PERCENT = 80;

  private CapacityRules() {}

  static List<Finding> check(MeterRegistry registry) {
    FindingCollector findings = new FindingCollector();
    for (Capacity capacity : Capacity.values()) {
      Capacity.Usage usage = capacity.usage(registry).orElse(null);
      if (usage != null && 100 * usage.used() >= WARNING_PERCENT * usage.max()) {
        String text =
            String.format(
                Locale.ROOT,
                "%,d of %,d %s are in use.",
                usage.used(),
                usage.max(),
                capacity.unit());
        findings.warning(CODE, text).advice(capacity.advice());
      }
    }
    if (findings.isEmpty()) {
      findings.ok(CODE, "Less than " + WARNING_PERCENT + " % of each limit is in use.");
    }
    return findings.list();
  }
}
