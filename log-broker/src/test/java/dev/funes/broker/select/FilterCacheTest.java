package dev.funes.broker.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.proto.v1.RecordSelector;
import dev.funes.record.LogRecord;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FilterCacheTest {
  private static final int RECORDS = 100;
  private static final int PAGES_MAX = 8;
  private static final FilterCache.Key KEY =
      new FilterCache.Key(new PartitionId(1, 0), RecordSelector.Field.FIELD_KEY, 0);

  @TempDir Path directory;

  @Test
  void pagesReturnFromTheirFilesUntilTheyAreEvicted() {
    FilterCache cache = filled(PAGES_MAX + 1, Long.MAX_VALUE);

    assertThat(directory).isNotEmptyDirectory();
    assertThat(find(cache, 0)).isNull();
    for (int i = 1; i <= PAGES_MAX; i++) {
      assertThat(find(cache, i).encode()).isEqualTo(page(i).encode());
    }

    cache.removeBefore(KEY.at(Long.MAX_VALUE));
    assertThat(cache.isEmpty()).isTrue();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aChangedFileIsNotTrusted() throws IOException {
    FilterCache cache = filled(PAGES_MAX, Long.MAX_VALUE);

    Files.write(directory.resolve("1"), page(1).encode());

    assertThat(find(cache, 0)).isNull();
    assertThat(find(cache, 1)).isNotNull();
  }

  @Test
  void aFullDiskLeavesOnlyThePagesOnTheHeap() {
    FilterCache cache = filled(PAGES_MAX, 0);

    assertThat(find(cache, 0)).isNull();
    assertThat(find(cache, PAGES_MAX - 1)).isNotNull();
    assertThat(directory).doesNotExist();
  }

  private FilterCache filled(int pages, long freeBytes) {
    var cache =
        new FilterCache(
            directory,
            (long) PAGES_MAX * page(0).sizeBytes(),
            () -> freeBytes,
            new SimpleMeterRegistry());
    IntStream.range(0, pages)
        .mapToObj(FilterCacheTest::page)
        .forEach(page -> cache.put(KEY.at(page.from()), page));
    return cache;
  }

  private static FilterPage find(FilterCache cache, long number) {
    return cache.floor(KEY.at(number * RECORDS), (number + 1) * RECORDS);
  }

  private static FilterPage page(long number) {
    var builder = new FilterPageBuilder(FilterPage.emptyAt(number * RECORDS), KEY.field());
    for (byte i = 0; i < RECORDS; i++) {
      builder.add(new LogRecord(number * RECORDS + i, 0, new byte[] {i}, null, List.of()));
    }
    return builder.build();
  }
}
