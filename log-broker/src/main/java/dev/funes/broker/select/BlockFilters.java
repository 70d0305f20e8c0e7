package dev.funes.broker.select;

import dev.funes.broker.routing.IsolatedLog;
import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.RecordSelector;
import dev.funes.record.InvalidBatchException;
import dev.funes.record.RecordBatch;
import dev.funes.replication.node.Replica;
import dev.funes.replication.remote.NotCachedException;
import dev.funes.replication.remote.RemoteReadException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The block filters of a node. The first reader of a range builds them, in short steps. Other
 * readers of the partition wait for the step and use its result. Thread-safe.
 *
 * <p>A filter includes open and aborted transactions, and the record at an offset can only
 * disappear. A filter therefore never becomes wrong.
 */
public final class BlockFilters {

  /**
   * A build starts at a multiple of this, so that readers that go backwards leave no tiny pages.
   */
  private static final int ALIGNMENT_OFFSETS = 1_024;

  private static final int READ_BYTES = 1 << 20;
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final FilterCache cache;
  private final boolean isEnabled;
  private final Object[] buildLocks = Stream.generate(Object::new).limit(64).toArray();
  private final Counter indexed;
  final Counter examined;

  /**
   * Starts with an empty cache.
   *
   * @param bytesMax 0 builds no filters
   * @param executor removes the filters of partitions that have left the node
   */
  public BlockFilters(Replica replica, long bytesMax, MeterRegistry registry, Executor executor) {
    this.cache =
        new FilterCache(
            replica.dataDirectory().resolve("filters.tmp"),
            bytesMax,
            () -> {
              var disk = replica.diskReserve().own();
              return disk.freeBytes() - disk.reserveBytes();
            },
            registry);
    this.isEnabled = bytesMax > 0;
    this.indexed =
        Counter.builder("block.filter.indexed.records")
            .description("Records that were read to build block filters")
            .register(registry);
    this.examined =
        Counter.builder("block.filter.examined.records")
            .description("Records that selective reads could not skip")
            .register(registry);
    replica.addPartitionListener(partition -> {
      try {
        if (!cache.isEmpty()) {
          executor.execute(() -> removeIfGone(replica, partition));
        }
      } catch (RejectedExecutionException stopping) {
        // The next start deletes the files.
      }
    });
  }

  /** Returns the skipper for one reader of a partition. */
  public BlockSkipper skipper(PartitionId partition, TermQuery query) {
    return new BlockSkipper(
        this, new FilterCache.Key(partition, query.field(), 0), query, isEnabled);
  }

  /** Returns the page that covers the key's offset, or null. */
  @Nullable FilterPage find(FilterCache.Key key) {
    return cache.floor(key, key.offset() + 1);
  }

  /**
   * Takes one step towards a page that covers the key's offset. The result may end before it.
   *
   * @return null if the log cannot be read there
   * @throws NotCachedException if the step must wait for the object store
   */
  @Nullable FilterPage build(
      FilterCache.Key key, IsolatedLog log, long until, LongConsumer readBytes) {
    synchronized (buildLocks[Math.floorMod(key.at(0).hashCode(), buildLocks.length)]) {
      long logStart = log.log().logStartOffset();
      long localStart = log.log().localStartOffset();
      if (key.offset() < logStart) {
        return null;
      }
      cache.removeBefore(key.at(logStart));
      long from =
          Math.max(
              key.offset() - key.offset() % ALIGNMENT_OFFSETS,
              key.offset() < localStart ? logStart : localStart);
      FilterPage before =
          Objects.requireNonNullElse(cache.floor(key, from), FilterPage.emptyAt(from));
      if (before.covers(key.offset())) {
        return before;
      }
      var builder =
          new FilterPageBuilder(
              before.isFull() ? FilterPage.emptyAt(before.to()) : before, key.field());
      try {
        read(log, Math.min(until, cache.nextStart(key)), builder);
      } catch (NotCachedException e) {
        if (builder.nextOffset() == before.to()) {
          throw e;
        }
      } catch (InvalidBatchException | UncheckedIOException | RemoteReadException e) {
        return null; // The reader reports the failure if it needs that batch.
      }
      if (builder.nextOffset() == before.to()) {
        return null;
      }
      FilterPage page = builder.build();
      indexed.increment(builder.records());
      readBytes.accept(builder.bytes());
      cache.put(key.at(page.from()), page);
      return page;
    }
  }

  private static void read(IsolatedLog log, long until, FilterPageBuilder builder) {
    long started = System.nanoTime();
    do {
      long from = builder.nextOffset();
      if (!(log.fetch(from, until, READ_BYTES) instanceof PartitionLog.Fetch.Batches found)) {
        return;
      }
      for (RecordBatch batch : RecordBatch.split(found.bytes())) {
        if (!batch.isControl()) {
          batch.forEachWhile(
              RecordBatch.UNCOMPRESSED_BYTES_MAX,
              offset -> offset < until ? Math.max(offset, from) : Long.MAX_VALUE,
              record -> {
                builder.add(record);
                return !builder.isFull();
              });
        }
        if (builder.isFull()) {
          return;
        }
      }
      builder.advanceTo(Math.min(until, found.nextOffset()));
    } while (builder.nextOffset() < until && System.nanoTime() - started < STEP_NANOS);
  }

  private void removeIfGone(Replica replica, PartitionId partition) {
    if (replica.view().topic(partition.topicId()) == null || replica.log(partition) == null) {
      for (RecordSelector.Field field : RecordSelector.Field.values()) {
        cache.removeBefore(new FilterCache.Key(partition, field, Long.MAX_VALUE));
      }
    }
  }
}
