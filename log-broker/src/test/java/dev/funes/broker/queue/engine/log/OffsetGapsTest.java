package dev.funes.broker.queue.engine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.funes.replication.backup.OffsetGap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class OffsetGapsTest {
  private static final long GAP = OffsetGap.OFFSETS_USUAL;

  private final TreeSet<Long> records = new TreeSet<>();

  @Test
  void onlyARunOfTheUsualLengthIsAGap() {
    records.addAll(List.of(0L, GAP + 1, 2 * GAP + 1, 5 * GAP));

    OffsetGaps gaps = update(OffsetGaps.NONE, 0, 5 * GAP + 1);

    assertThat(gaps.runs()).isEqualTo(Map.of(1L, GAP + 1, 2 * GAP + 2, 5 * GAP));
    assertThat(gaps.used(0, GAP + 2)).isEqualTo(2);
    assertThat(gaps.used(5, 3)).isZero();
  }

  @Test
  void aGapThatIsAppendedInPartsStaysKnownAfterATrim() {
    records.add(0L);
    OffsetGaps gaps = update(update(OffsetGaps.NONE, 0, GAP + 1), 0, GAP + 9);
    records.clear();
    records.add(GAP + 9);

    gaps = update(gaps, GAP + 9, GAP + 10);

    assertThat(gaps.used(0, GAP + 10)).isEqualTo(2);
  }

  @Test
  void anOrdinaryLogIsNotSearched() {
    assertThat(OffsetGaps.NONE.updated(0, 1_000_000, (_, _) -> fail("counted")))
        .isSameAs(OffsetGaps.NONE);
  }

  private OffsetGaps update(OffsetGaps gaps, long start, long end) {
    return gaps.updated(start, end, (from, to) -> records.subSet(from, to).size());
  }
}
