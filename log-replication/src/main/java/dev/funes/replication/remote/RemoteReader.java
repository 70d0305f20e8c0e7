package dev.funes.replication.remote;

import dev.funes.log.BatchLocation;
import dev.funes.log.ChunkIndex;
import dev.funes.log.PartitionLog;
import dev.funes.log.PartitionLog.Fetch;
import dev.funes.log.PartitionLog.TimestampHit;
import dev.funes.log.PartitionTier;
import dev.funes.log.RemoteSegment;
import dev.funes.log.TimestampSearch;
import dev.funes.record.Filler;
import dev.funes.record.RecordBatch;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import dev.funes.store.StoredFile;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads partitions across their local and remote segments. Thread-safe.
 *
 * <p>No call waits for the object store. One that needs it throws {@link NotCachedException} and is
 * to be repeated, or throws {@link RemoteReadException}.
 */
public final class RemoteReader {
  /** The reader of a node without an object store. */
  public static final RemoteReader NONE =
      new RemoteReader(null, new RemoteCache(0, Runnable::run, System::nanoTime));

  /** Smaller reads are lookups, which rarely continue. */
  private static final int SEQUENTIAL_BYTES_MIN = 128 << 10;

  private static final int READ_AHEAD_CHUNKS = 8;

  private record Manifest(StoredFile file, ChunkIndex index) {}

  private record ChunkKey(String segment, int chunk) {}

  private final @Nullable ObjectStore store;
  private final RemoteCache cache;
  private final UnreadableSegments unreadable = new UnreadableSegments();

  RemoteReader(@Nullable ObjectStore store, RemoteCache cache) {
    this.store = store;
    this.cache = cache;
  }

  UnreadableSegments unreadable() {
    return unreadable;
  }

  /** Like {@link PartitionLog#fetch}. */
  public Fetch fetch(PartitionLog log, long offset, int bytesMax) {
    Fetch found = log.fetch(offset, bytesMax);
    if (!(found instanceof Fetch.BelowStart)) {
      return found;
    }
    found = remote(log, offset, bytesMax);
    while (found instanceof Fetch.Batches read && Filler.is(RecordBatch.at(read.bytes(), 0))) {
      long next = RecordBatch.at(read.bytes(), 0).nextOffset();
      if (next == log.endOffset()) {
        break;
      }
      found = stored(log, next, bytesMax);
    }
    return found;
  }

  /** Like {@link PartitionLog#stored}. */
  public Fetch stored(PartitionLog log, long offset, int bytesMax) {
    Fetch found = log.stored(offset, bytesMax);
    return found instanceof Fetch.BelowStart ? remote(log, offset, bytesMax) : found;
  }

  /** Like {@link PartitionLog#findByTimestamp}. */
  public @Nullable TimestampHit findByTimestamp(PartitionLog log, long timestampMillis) {
    // First, so that a segment that is offloaded meanwhile is searched twice instead of never.
    TimestampHit local = log.findByTimestamp(timestampMillis);
    long localStart = log.localStartOffset();
    PartitionTier tier = log.tier();
    for (RemoteSegment segment : tier.before(localStart)) {
      TimestampHit hit =
          segment.maxTimestampMillis() < timestampMillis
              ? null
              : find(tier, segment, timestampMillis);
      if (hit != null) {
        return hit;
      }
    }
    return local;
  }

  /** Like {@link PartitionLog#findMaxTimestamp}. */
  public @Nullable TimestampHit findMaxTimestamp(PartitionLog log) {
    TimestampHit local = log.findMaxTimestamp();
    long localStart = log.localStartOffset();
    long remoteMax =
        log.tier().before(localStart).stream()
            .mapToLong(RemoteSegment::maxTimestampMillis)
            .max()
            .orElse(-1);
    return local != null && local.timestampMillis() > remoteMax
        ? local
        : TimestampSearch.max(remoteMax, millis -> findByTimestamp(log, millis));
  }

  private @Nullable TimestampHit find(
      PartitionTier tier, RemoteSegment segment, long timestampMillis) {
    String key = tier.key(segment);
    Manifest manifest = cache.get(manifest(key, segment));
    ChunkIndex index = manifest.index();
    for (int chunk = index.chunkOf(tier.startOffset()); chunk < index.count(); chunk++) {
      if (index.maxTimestampMillis(chunk) >= timestampMillis) {
        for (RecordBatch batch :
            RecordBatch.split(cache.get(chunk(key, manifest, chunk)).slice())) {
          TimestampHit hit = TimestampSearch.first(batch, timestampMillis, tier.startOffset());
          if (hit != null) {
            return hit;
          }
        }
      }
    }
    return null;
  }

  private Fetch remote(PartitionLog log, long offset, int bytesMax) {
    PartitionTier tier = log.tier();
    if (!tier.contains(offset)) {
      return new Fetch.BelowStart(Math.max(offset + 1, log.logStartOffset()));
    }
    int number = tier.indexOf(offset);
    RemoteSegment segment = tier.segments().get(number);
    String key = tier.key(segment);
    Manifest manifest = cache.get(manifest(key, segment));
    int chunk = manifest.index().chunkOf(offset);
    try {
      return batches(
          cache.get(chunk(key, manifest, chunk)),
          offset,
          bytesMax,
          BatchLocation.remote(segment, tier.startOffset()));
    } finally {
      if (bytesMax >= SEQUENTIAL_BYTES_MIN) {
        // A reader that has only just arrived may want a single page of records.
        boolean continues =
            chunk > 0
                ? cache.contains(new ChunkKey(key, chunk - 1))
                : number > 0 && cache.contains(tier.key(tier.segments().get(number - 1)));
        readAhead(
            tier,
            tier.indexOf(log.localStartOffset()),
            number,
            chunk + 1,
            continues ? READ_AHEAD_CHUNKS : 1);
      }
    }
  }

  private static Fetch batches(
      ByteBuffer chunk, long offset, int bytesMax, BatchLocation location) {
    int from = 0;
    RecordBatch first = RecordBatch.at(chunk, from);
    while (first.nextOffset() <= offset) {
      from += first.sizeBytes();
      first = RecordBatch.at(chunk, from);
    }
    int size = first.sizeBytes();
    long nextOffset = first.nextOffset();
    while (from + size < chunk.limit()) {
      RecordBatch next = RecordBatch.at(chunk, from + size);
      if (size + next.sizeBytes() > bytesMax) {
        break;
      }
      size += next.sizeBytes();
      nextOffset = next.nextOffset();
    }
    return new Fetch.Batches(first.baseOffset(), chunk.slice(from, size), nextOffset, location);
  }

  /** Prefetches the chunks from one on, across the segments before {@code end}. */
  private void readAhead(
      PartitionTier tier, int end, int firstSegment, int firstChunk, int chunks) {
    int left = chunks;
    for (int number = firstSegment; number < end && left > 0; number++) {
      RemoteSegment segment = tier.segments().get(number);
      String key = tier.key(segment);
      Manifest manifest = cache.prefetch(manifest(key, segment));
      if (manifest == null) {
        left -= Math.ceilDiv(segment.sizeBytes(), ChunkIndex.CHUNK_BYTES);
        continue;
      }
      for (int chunk = number == firstSegment ? firstChunk : 0;
          chunk < manifest.index().count() && left > 0;
          chunk++, left--) {
        var _ = cache.prefetch(chunk(key, manifest, chunk));
      }
    }
  }

  private RemoteCache.Item<Manifest> manifest(String key, RemoteSegment segment) {
    ObjectStore source = store;
    if (source == null) {
      throw new RemoteReadException("the configuration of this node has no object-store");
    }
    // An estimate: the block checksums, and the index twice.
    int sizeBytes = 1_024 + segment.sizeBytes() / 7_000;
    return new RemoteCache.Item<>(
        key,
        Manifest.class,
        sizeBytes,
        () -> unreadable.track(key, () -> readManifest(source, key, segment)));
  }

  private static Manifest readManifest(ObjectStore source, String key, RemoteSegment segment)
      throws StoreException {
    StoredFile file = StoredFile.open(source, key);
    ChunkIndex index = new ChunkIndex(file.attachment());
    if (file.sizeBytes() != segment.sizeBytes()
        || index.baseOffset(0) != segment.baseOffset()
        || index.baseOffset(index.count()) != segment.nextOffset()) {
      throw StoreException.damaged(key + StoredFile.MANIFEST, "it describes another segment");
    }
    return new Manifest(file, index);
  }

  private RemoteCache.Item<ByteBuffer> chunk(String key, Manifest manifest, int chunk) {
    int position = manifest.index().position(chunk);
    int size = manifest.index().sizeBytes(chunk);
    // The download consists of whole blocks.
    int first = position / StoredFile.BLOCK_BYTES * StoredFile.BLOCK_BYTES;
    long end =
        Math.min(
            manifest.file().sizeBytes(),
            Math.ceilDiv(position + (long) size, StoredFile.BLOCK_BYTES) * StoredFile.BLOCK_BYTES);
    return new RemoteCache.Item<>(
        new ChunkKey(key, chunk),
        ByteBuffer.class,
        (int) (end - first),
        () -> unreadable.track(key, () -> manifest.file().read(position, size).asReadOnlyBuffer()));
  }
}
