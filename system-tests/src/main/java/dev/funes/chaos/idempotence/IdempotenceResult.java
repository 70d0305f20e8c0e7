package dev.funes.chaos.idempotence;

import java.util.ArrayList;
import java.util.List;

/**
 * The result of an idempotence run. Violations are summed over all replicas.
 *
 * @param acknowledged the number of acknowledged records
 * @param unknown the number of records whose send failed or timed out
 * @param replicas the number of replicas read
 */
record IdempotenceResult(
    long acknowledged,
    long unknown,
    long replicas,
    long records,
    long duplicates,
    long lost,
    long outOfOrder,
    long moved,
    long corrupt,
    List<String> findings) {
  private static final int FINDINGS_MAX = 10;

  static IdempotenceResult of(long acknowledged, long unknown, List<ReplicaTally> tallies) {
    List<String> findings = new ArrayList<>();
    tallies.forEach(tally -> findings.addAll(tally.findings()));
    return new IdempotenceResult(
        acknowledged,
        unknown,
        tallies.size(),
        tallies.stream().mapToLong(ReplicaTally::records).sum(),
        tallies.stream().mapToLong(ReplicaTally::duplicates).sum(),
        tallies.stream().mapToLong(ReplicaTally::lost).sum(),
        tallies.stream().mapToLong(ReplicaTally::outOfOrder).sum(),
        tallies.stream().mapToLong(ReplicaTally::moved).sum(),
        tallies.stream().mapToLong(ReplicaTally::corrupt).sum(),
        findings.subList(0, Math.min(FINDINGS_MAX, findings.size())));
  }

  boolean isGreen() {
    return acknowledged > 0
        && unknown == 0 // the client must retry until it succeeds
        && replicas > 0
        && duplicates + lost + outOfOrder + moved + corrupt == 0;
  }

  String text() {
    StringBuilder text = new StringBuilder();
    text.append(
        """
        acknowledged  %,d
        unknown       %,d
        replicas read %,d, with %,d records
        duplicates    %,d
        lost          %,d
        out of order  %,d
        wrong offset  %,d
        corrupt       %,d
        """
            .formatted(
                acknowledged,
                unknown,
                replicas,
                records,
                duplicates,
                lost,
                outOfOrder,
                moved,
                corrupt));
    findings.forEach(finding -> text.append("  ").append(finding).append(System.lineSeparator()));
    return text.toString();
  }
}
