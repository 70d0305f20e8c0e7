package dev.funes.broker.routing;

import static dev.funes.broker.Isolation.READ_COMMITTED;
import static dev.funes.broker.Isolation.READ_UNCOMMITTED;
import static dev.funes.broker.routing.ModelPartition.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.FetchResult.Aborted;
import dev.funes.broker.Isolation;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult.Found;
import dev.funes.log.PartitionLog.Fetch;
import dev.funes.record.Filler;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads, lookups and counts in a log with markers, aborted records and gaps. */
class IsolatedLogTest {
  private static final long NO_END = Long.MAX_VALUE;

  private ModelPartition partition;
  private IsolatedLog committed;

  @BeforeEach
  void create(@TempDir Path directory) throws IOException {
    partition = new ModelPartition(directory);
    committed = partition.reading(READ_COMMITTED);
  }

  @AfterEach
  void close() {
    partition.close();
  }

  @Test
  void randomHistoriesAgreeWithTheModel() {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    for (int step = 0; step < 400; step++) {
      int choice = random.nextInt(100);
      if (choice < 55) {
        partition.append(random.nextInt(4) - 1, 1 + random.nextInt(4));
      } else if (choice < 94) {
        partition.end(random.nextInt(3), random.nextBoolean());
      } else if (choice < 97 && partition.log.stableOffset() > partition.log.logStartOffset()) {
        partition.compact(_ -> random.nextInt(3) > 0);
      } else {
        partition.trim(
            Math.min(
                partition.log.endOffset(), partition.log.logStartOffset() + random.nextInt(30)));
      }
      for (Isolation isolation : Isolation.values()) {
        check(partition.reading(isolation), partition.expected(isolation), random);
      }
    }
  }

  @Test
  void aRunOfHiddenBatchesBecomesOneFiller() {
    partition.append(PLAIN, 1);
    partition.append(7, 3);
    partition.append(7, 2);
    partition.end(7, false);
    partition.append(7, 1);
    partition.end(7, true);

    Fetch.Batches read = batches(committed, 0, NO_END);

    assertThat(RecordBatch.split(committed.hidden(read, 0).copyWithout(read.bytes())))
        .map(batch -> batch.baseOffset() + ".." + batch.nextOffset() + ":" + batch.recordCount())
        .containsExactly("0..1:1", "1..7:0", "7..8:1", "8..9:0");
  }

  @Test
  void theAbortedListHasWhatOverlapsTheBatchesInOrder() {
    partition.append(1, 1);
    partition.end(1, false);
    partition.append(2, 1);
    partition.append(3, 1);
    partition.end(3, false);
    partition.end(2, false);
    partition.append(4, 1);
    partition.end(4, false);

    Fetch.Batches read = batches(committed, 3, 6);

    assertThat(committed.hidden(read, 3).aborted())
        .containsExactly(new Aborted(2, 2), new Aborted(3, 3));
    assertThat(partition.reading(READ_UNCOMMITTED).hidden(read, 3).aborted()).isEmpty();
  }

  @Test
  void batchesAreReadAgainIfASwapRemovesTheirAbort() {
    abortedThenPlain();
    partition.beforeAbortsAreRead = () -> partition.compact(_ -> true);

    assertThat(committed.hidden(batches(committed, 0, NO_END), 0)).isNull();
    assertThat(fetchAll(committed, 0, NO_END, 1 << 20)).containsExactly(3L);
  }

  @Test
  void aLookupStartsAgainIfATrimRemovesTheAbort() {
    abortedThenPlain();
    partition.beforeAbortsAreRead = () -> partition.trim(3);

    assertThat(LocalOffsets.find(committed, new OffsetQuery.AtOffset(0))).isEqualTo(record(3));
  }

  @Test
  void aTrimIntoAnOpenBatchRevealsNoneOfItsRecords() {
    partition.append(7, 12);
    partition.trim(2);

    assertThat(committed.fetch(2, NO_END, 1 << 20)).isEqualTo(new Fetch.AtEnd(2));
    assertThat(committed.fetch(0, NO_END, 1 << 20)).isEqualTo(new Fetch.BelowStart(2));
    partition.end(7, false);
    assertThat(fetchAll(committed, 2, NO_END, 1 << 20)).isEmpty();
  }

  @Test
  void aReplacedLogIsNotFilteredByTheAbortsOfItsSuccessor() {
    abortedThenPlain();
    partition.beforeAbortsAreRead = () -> partition.replaced = true;

    assertThat(committed.hidden(batches(committed, 0, NO_END), 0)).isNull();
    assertThatThrownBy(() -> RecordSearch.atOffset(committed, 0))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void fillersAreSkippedOnlyIfAReadableBatchFollows() {
    partition.append(PLAIN, 5);
    partition.append(7, 1);
    partition.compact(_ -> false);

    assertThat(RecordBatch.split(batches(committed, 0, NO_END).bytes()))
        .singleElement()
        .matches(Filler::is);
    partition.end(7, true);
    assertThat(batches(committed, 0, NO_END).firstOffset()).isEqualTo(5);
    assertThat(batches(committed, 0, 3).firstOffset()).isZero();
  }

  @Test
  void beyondTheLimitsAbortedRecordsCountAsRecords() {
    partition.append(PLAIN, 1);
    for (int i = 0; i < 20; i++) {
      partition.append(7, 1, 1 << 20);
    }
    partition.end(7, false);
    partition.append(PLAIN, 1);

    assertThat(RecordCounts.between(committed, 0, 23)).isEqualTo(21);
    assertThat(RecordSearch.atOffset(committed, 1)).isEqualTo(new Found(17));
    assertThat(RecordSearch.atTime(committed, 1_001)).isEqualTo(record(1));
    assertThat(RecordCounts.shift(committed, 23, -2)).isBetween(1L, 20L);
  }

  @Test
  void aShiftCountsOffsetsOutsideTheLogAndStaysInside() {
    partition.append(PLAIN, 20);
    partition.trim(10);

    assertThat(RecordCounts.shift(committed, 4, 8)).isEqualTo(12);
    assertThat(RecordCounts.shift(committed, 4, -8)).isEqualTo(10);
    assertThat(RecordCounts.shift(committed, 30, -12)).isEqualTo(18);
    assertThat(RecordCounts.shift(committed, 30, 12)).isEqualTo(20);
    assertThat(RecordCounts.shift(committed, 15, Long.MAX_VALUE)).isEqualTo(20);
    assertThat(RecordCounts.shift(committed, 15, Long.MIN_VALUE)).isEqualTo(10);
  }

  private void abortedThenPlain() {
    partition.append(7, 2);
    partition.end(7, false);
    partition.append(PLAIN, 1);
  }

  private static void check(IsolatedLog log, List<Long> expected, Random random) {
    long start = log.log().logStartOffset();
    long end = log.end();
    long from = random.nextLong(start, end + 1);
    long until = random.nextLong(from, end + 1);
    List<Long> before = expected.stream().filter(offset -> offset < from).toList();
    List<Long> after = expected.subList(before.size(), expected.size());
    List<Long> between = after.stream().filter(offset -> offset < until).toList();
    Found first = after.isEmpty() ? new Found(end) : record(after.getFirst());
    int shift = 1 + random.nextInt(12);

    assertThat(fetchAll(log, start, NO_END, 1 << 20)).isEqualTo(expected);
    assertThat(fetchAll(log, from, until, random.nextInt(500))).isEqualTo(between);
    assertThat(LocalOffsets.find(log, new OffsetQuery.AtOffset(from))).isEqualTo(first);
    assertThat(LocalOffsets.find(log, new OffsetQuery.AtTime(1_000 + from))).isEqualTo(first);
    assertThat(LocalOffsets.find(log, new OffsetQuery.Unread(from, until)).records())
        .hasValue(between.size());
    assertThat(RecordCounts.shift(log, from, shift))
        .isEqualTo(shift > after.size() ? end : after.get(shift - 1) + 1);
    assertThat(RecordCounts.shift(log, from, -shift))
        .isEqualTo(shift > before.size() ? start : before.get(before.size() - shift));
  }

  /** The offsets that a client decodes from the batches of a native fetch. */
  private static List<Long> fetchAll(IsolatedLog log, long from, long until, int bytesMax) {
    List<Long> offsets = new ArrayList<>();
    long offset = from;
    while (offset < until && log.fetch(offset, until, bytesMax) instanceof Fetch.Batches read) {
      for (RecordBatch batch :
          RecordBatch.split(log.hidden(read, offset).copyWithout(read.bytes()))) {
        assertThat(batch.baseOffset()).isLessThan(until);
        batch
            .records(RecordBatch.UNCOMPRESSED_BYTES_MAX)
            .forEach(each -> offsets.add(each.offset()));
        offset = batch.nextOffset();
      }
    }
    assertThat(offset).isGreaterThanOrEqualTo(Math.min(until, log.end()));
    return offsets.stream().filter(each -> each >= from && each < until).toList();
  }

  private static Fetch.Batches batches(IsolatedLog log, long offset, long until) {
    return (Fetch.Batches) log.fetch(offset, until, 1 << 20);
  }

  private static Found record(long offset) {
    return new Found(offset, OptionalLong.of(1_000 + offset));
  }
}
