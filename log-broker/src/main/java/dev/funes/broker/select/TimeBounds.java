package dev.funes.broker.select;

import dev.funes.cluster.PartitionId;
import dev.funes.collect.LruCache;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the smallest and greatest timestamps of ranges of offsets. A segment knows only its
 * greatest one, so the first read by time finds the smallest. The record at an offset can only
 * disappear, so a bound never becomes wrong. Thread-safe.
 */
public final class TimeBounds {
  private static final int BLOCK_BYTES_MAX = 16 << 20;

  /** They take about 3 MiB, and cover up to 512 GiB. */
  private static final int BLOCKS_MAX = 32_768;

  /** No record from one offset up to another has a timestamp outside the two bounds. */
  record Block(long from, long to, long minMillis, long maxMillis, long sizeBytes) {
    private Block join(Block next) {
      return new Block(
          from,
          next.to,
          Math.min(minMillis, next.minMillis),
          Math.max(maxMillis, next.maxMillis),
          sizeBytes + next.sizeBytes);
    }
  }

  private final LruCache<PartitionId, NavigableMap<Long, Block>> partitions =
      new LruCache<>(BLOCKS_MAX, Map::size);

  /** Returns the block that has the offset, or null. */
  synchronized @Nullable Block at(PartitionId partition, long offset) {
    NavigableMap<Long, Block> blocks = partitions.get(partition);
    Map.Entry<Long, Block> floor = blocks == null ? null : blocks.floorEntry(offset);
    return floor != null && offset < floor.getValue().to ? floor.getValue() : null;
  }

  /** Adds a block, unless one has its first offset. The oldest offsets make room for it. */
  synchronized void add(PartitionId partition, Block block) {
    if (at(partition, block.from) != null) {
      return;
    }
    NavigableMap<Long, Block> blocks =
        Objects.requireNonNullElseGet(partitions.get(partition), TreeMap::new);
    Block before = at(partition, block.from - 1);
    Block added = before != null && before.sizeBytes < BLOCK_BYTES_MAX ? before.join(block) : block;
    partitions.remove(partition); // Its weight must not change while it is cached.
    blocks.put(added.from, added);
    if (blocks.size() > BLOCKS_MAX) {
      blocks.pollFirstEntry();
    }
    partitions.put(partition, blocks);
  }
}
