package dev.funes.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.Op;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResourceGrowthTest {
  private static final long KEPT_BYTES = 512L << 20;

  @Test
  void diskUsageMayGrowUpToTheRetentionSize() {
    assertThat(grownTo(KEPT_BYTES / 2, KEPT_BYTES).findingCount()).isZero();
    assertThat(grownTo(KEPT_BYTES, 2 * KEPT_BYTES).findingCount()).isEqualTo(1);
  }

  private static Verdict grownTo(long before, long after) {
    Verdict.Builder verdict = new Verdict.Builder(new ResourceLeakCheck());
    new ResourceGrowth(10, KEPT_BYTES, verdict)
        .evaluate("node 1", List.of(sample(before)), List.of(sample(after)), true, _ -> true);
    return verdict.done("comparisons of heap");
  }

  private static Op.Sample sample(long diskBytes) {
    return new Op.Sample(0, 1, 1 << 20, 100, 100, 1 << 20, diskBytes, true, 1);
  }
}
