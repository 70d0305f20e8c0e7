package dev.funes.replication.remote;

import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A size-bounded cache of downloads from the object store. Non-blocking and thread-safe.
 *
 * <p>Downloads count against the size from their start. An entry is not evicted before its first
 * use, unless its reader seems to have left. With too many readers, some therefore wait for
 * capacity, and all make progress.
 */
final class RemoteCache {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteCache.class);

  static final long UNUSED_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  /** Longer, or slow readers of many partitions would evict each other's read-ahead. */
  static final long PREFETCHED_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

  /** How long readers get a failure before the download is retried. */
  static final long FAILURE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Readers get a failure once no download has succeeded for this long, as with a hung mount. */
  static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  private static final long CAPACITY_RETRY_MILLIS = 20;
  private static final long DOWNLOAD_RETRY_MILLIS = 2_000;
  private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * Something to download.
   *
   * @param key equal keys have equal values
   */
  record Item<T>(Object key, Class<T> type, int sizeBytes, Download<T> download) {}

  @FunctionalInterface
  interface Download<T> {
    T run() throws IOException;
  }

  /** The size now, and totals since the start. */
  record Figures(long sizeBytes, long downloadedBytes, long failures) {}

  private static final class Entry {
    private final int sizeBytes;
    private final long unusedNanosMax;
    private final long startNanos;
    private CompletableFuture<Boolean> retry = CompletableFuture.completedFuture(true);
    private @Nullable Object value;
    private @Nullable String failure;
    private long doneNanos;
    private boolean used;

    Entry(int sizeBytes, long unusedNanosMax, long startNanos) {
      this.unusedNanosMax = unusedNanosMax;
      this.sizeBytes = sizeBytes;
      this.startNanos = startNanos;
    }

    boolean isDone() {
      return value != null || failure != null;
    }
  }

  private final long bytesMax;
  private final Executor downloads;
  private final LongSupplier nanos;

  // Guarded by this. The least recently used entry comes first.
  private final Map<Object, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;
  private long unusedBytes;
  private long downloadedBytes;
  private long failures;
  private long warnedNanos;
  private long succeededNanos;

  /** Shared, or a reader of many partitions would be woken once for each, again and again. */
  private CompletableFuture<Boolean> capacityRetry = CompletableFuture.completedFuture(true);

  RemoteCache(long bytesMax, Executor downloads, LongSupplier nanos) {
    this.bytesMax = bytesMax;
    this.downloads = downloads;
    this.nanos = nanos;
    this.succeededNanos = nanos.getAsLong();
    this.warnedNanos = succeededNanos - WARNING_NANOS;
  }

  /**
   * Returns the value, or starts its download.
   *
   * @throws NotCachedException if the caller has to wait
   * @throws RemoteReadException if the download has just failed, or the store does not respond
   */
  synchronized <T> T get(Item<T> item) {
    Entry entry = entries.get(item.key());
    if (entry != null && entry.failure != null) {
      if (nanos.getAsLong() - entry.doneNanos < FAILURE_NANOS) {
        throw new RemoteReadException(entry.failure);
      }
      entries.remove(item.key());
      release(entry);
      entry = null;
    }
    if (entry == null) {
      if (!evictFor(item.sizeBytes())) {
        entries.values().forEach(this::requireResponse);
        capacityRetry = renewed(capacityRetry, CAPACITY_RETRY_MILLIS);
        throw new NotCachedException(capacityRetry);
      }
      entry = start(item, UNUSED_NANOS_MAX);
    }
    if (!entry.isDone()) {
      requireResponse(entry);
      entry.retry = renewed(entry.retry, DOWNLOAD_RETRY_MILLIS);
    }
    if (entry.value == null) {
      throw new NotCachedException(entry.retry);
    }
    markUsed(entry);
    return item.type().cast(entry.value);
  }

  /** Starts a download if there is spare capacity. Returns the value if it is already cached. */
  synchronized <T> @Nullable T prefetch(Item<T> item) {
    Entry entry = entries.get(item.key());
    if (entry == null && unusedBytes + item.sizeBytes() > bytesMax / 2) {
      expireUnused();
    }
    if (entry == null
        && unusedBytes + item.sizeBytes() <= bytesMax / 2
        && evictFor(item.sizeBytes())) {
      entry = start(item, PREFETCHED_NANOS_MAX);
    }
    return entry == null ? null : item.type().cast(entry.value);
  }

  synchronized boolean contains(Object key) {
    return entries.containsKey(key);
  }

  synchronized Figures figures() {
    return new Figures(bytes, downloadedBytes, failures);
  }

  private static CompletableFuture<Boolean> renewed(CompletableFuture<Boolean> retry, long millis) {
    return retry.isDone()
        ? new CompletableFuture<Boolean>().completeOnTimeout(true, millis, TimeUnit.MILLISECONDS)
        : retry;
  }

  private void requireResponse(Entry entry) {
    if (!entry.isDone()) {
      long now = nanos.getAsLong();
      if (Math.min(now - entry.startNanos, now - succeededNanos) >= SILENCE_NANOS_MAX) {
        throw new RemoteReadException(
            "no download has succeeded for %d s"
                .formatted(TimeUnit.NANOSECONDS.toSeconds(SILENCE_NANOS_MAX)));
      }
    }
  }

  private void expireUnused() {
    entries.values().stream().filter(this::isEvictable).forEach(this::markUsed);
  }

  private boolean isEvictable(Entry entry) {
    return entry.used
        || (entry.isDone() && nanos.getAsLong() - entry.doneNanos >= entry.unusedNanosMax);
  }

  /** Evicts nothing unless that frees enough space: the chunk's manifest is still needed. */
  private boolean evictFor(int needed) {
    if (unusedBytes + needed > bytesMax) {
      expireUnused();
    }
    if (unusedBytes > 0 && unusedBytes + needed > bytesMax) {
      return false;
    }
    for (Iterator<Entry> each = entries.values().iterator();
        bytes + needed > bytesMax && each.hasNext(); ) {
      Entry entry = each.next();
      if (isEvictable(entry)) {
        each.remove();
        release(entry);
      }
    }
    return true;
  }

  private void release(Entry entry) {
    markUsed(entry);
    bytes -= entry.sizeBytes;
  }

  private void markUsed(Entry entry) {
    if (!entry.used) {
      entry.used = true;
      unusedBytes -= entry.sizeBytes;
    }
  }

  private Entry start(Item<?> item, long unusedNanosMax) {
    Entry entry = new Entry(item.sizeBytes(), unusedNanosMax, nanos.getAsLong());
    try {
      downloads.execute(() -> download(item, entry));
    } catch (RejectedExecutionException e) {
      throw new RemoteReadException("the node is shutting down");
    }
    entries.put(item.key(), entry);
    bytes += entry.sizeBytes;
    unusedBytes += entry.sizeBytes;
    return entry;
  }

  private void download(Item<?> item, Entry entry) {
    Object value = null;
    String failure = "the download was aborted";
    try {
      value = item.download().run();
    } catch (IOException | RuntimeException e) {
      failure = String.valueOf(e.getMessage());
    } finally {
      if (finish(entry, value, failure)) {
        LOG.warn("cannot read from the object store: {}", failure);
      }
      retryOf(entry).complete(true);
    }
  }

  private synchronized CompletableFuture<Boolean> retryOf(Entry entry) {
    return entry.retry;
  }

  /** Returns true if a warning is due. */
  private synchronized boolean finish(Entry entry, @Nullable Object value, String failure) {
    entry.doneNanos = nanos.getAsLong();
    entry.value = value;
    if (value != null) {
      downloadedBytes += entry.sizeBytes;
      succeededNanos = entry.doneNanos;
      return false;
    }
    entry.failure = failure;
    failures++;
    boolean warn = entry.doneNanos - warnedNanos >= WARNING_NANOS;
    warnedNanos = warn ? entry.doneNanos : warnedNanos;
    return warn;
  }
}
