package dev.funes.replication.checkpoint;

import dev.funes.log.SegmentPosition;
import dev.funes.log.SegmentPrefix;
import dev.funes.log.checkpoint.Checkpoint;
import dev.funes.log.checkpoint.CheckpointStore;
import dev.funes.log.checkpoint.ManifestPartition;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.disk.PartitionFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Pins the checkpoints of one data Raft group while other nodes copy them. While any pin exists, no
 * file of a checkpoint is deleted, and the Raft log after the oldest pin is retained so that the
 * other node can continue from there. A pin expires after a minute without a read.
 */
final class CheckpointPins {

  static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final int READ_BYTES = 1 << 20;

  private record Source(Path file, long sizeBytes) {}

  private static final class Pin {
    private final TermIndexed at;
    private final CheckpointListing listing;
    private final Map<String, Source> files;
    private volatile long readNanos;

    Pin(TermIndexed at, CheckpointListing listing, Map<String, Source> files, long nowNanos) {
      this.at = at;
      this.listing = listing;
      this.files = files;
      this.readNanos = nowNanos;
    }
  }

  private final Path directory;
  private final LongSupplier nanos;
  private final AtomicInteger holds = new AtomicInteger();
  // Pins are added under this object's lock, which is also held while files are read or deleted.
  // Any thread may read or expire them without it.
  private final NavigableMap<Long, Pin> pins = new ConcurrentSkipListMap<>();
  private volatile @Nullable TermIndexed pinning; // The checkpoint that is being pinned.

  /**
   * @param directory the Raft group's directory
   */
  CheckpointPins(Path directory, LongSupplier nanos) {
    this.directory = directory;
    this.nanos = nanos;
  }

  /** Pins and returns the newest checkpoint, or returns null if there is none. */
  synchronized @Nullable CheckpointListing pin(CheckpointStore store) throws IOException {
    Checkpoint newest = store.newest();
    if (newest == null) {
      return null;
    }
    Pin known = pins.get(newest.manifest().index());
    if (known == null) {
      pinning = new TermIndexed(newest.manifest().term(), newest.manifest().index());
      try {
        known = pin(newest);
        pins.put(newest.manifest().index(), known);
      } finally {
        pinning = null;
      }
    }
    known.readNanos = nanos.getAsLong();
    return known.listing;
  }

  /**
   * Opens a file of a pinned checkpoint.
   *
   * @throws IOException if the pin has expired or the checkpoint has no such file
   */
  synchronized CheckpointReader open(long index, String name, long position) throws IOException {
    removeExpired();
    Pin pin = pins.get(index);
    if (pin == null) {
      throw new IOException("the checkpoint of index " + index + " is no longer retained");
    }
    Source source = pin.files.get(name);
    if (source == null) {
      throw new IOException("the checkpoint of index " + index + " has no file " + name);
    }
    pin.readNanos = nanos.getAsLong();
    return new CheckpointReader(
        source.file, position, source.sizeBytes, () -> pin.readNanos = nanos.getAsLong());
  }

  /** Runs a deletion unless a pin or a hold exists. The next checkpoint then retries it. */
  synchronized void deleteUnlessPinned(Deletion deletion) throws IOException {
    removeExpired();
    if (pins.isEmpty() && !isHeld()) {
      deletion.run();
    }
  }

  /** Postpones deletions, but not the purge of the Raft log, until the matching release. */
  void hold() {
    holds.incrementAndGet();
  }

  void release() {
    holds.decrementAndGet();
  }

  boolean isHeld() {
    return holds.get() > 0;
  }

  interface Deletion {
    void run() throws IOException;
  }

  /**
   * Returns the earlier of the bound and the oldest pin. Takes no lock, because the apply thread
   * calls it.
   */
  TermIndexed oldest(TermIndexed bound) {
    // Read this before the map, or a pin that moves into the map could be missed.
    TermIndexed pending = pinning;
    removeExpired();
    Map.Entry<Long, Pin> first = pins.firstEntry();
    TermIndexed oldest = first == null ? pending : first.getValue().at;
    return oldest == null || oldest.index() > bound.index() ? bound : oldest;
  }

  private void removeExpired() {
    long now = nanos.getAsLong();
    pins.values().removeIf(pin -> now - pin.readNanos > LEASE_NANOS);
  }

  private Pin pin(Checkpoint checkpoint) throws IOException {
    Map<String, Source> files = new HashMap<>();
    List<CheckpointFile> state = new ArrayList<>();
    for (Path file : DirectoryOperations.list(checkpoint.directory().resolve(Checkpointer.STATE))) {
      String name = Checkpointer.STATE + "/" + file.getFileName();
      long size = Files.size(file);
      files.put(name, new Source(file, size));
      state.add(new CheckpointFile(name, size, crc(file)));
    }
    PartitionFiles partitions = new PartitionFiles(directory.resolve(PartitionFiles.DIRECTORY));
    for (ManifestPartition each : checkpoint.manifest().partitions()) {
      Path partition = partitions.directory(each);
      for (SegmentPosition segment : each.checkpoint().segments()) {
        Path file = SegmentPrefix.file(partition, segment);
        files.put(PartitionFiles.name(file), new Source(file, segment.positionBytes()));
      }
    }
    long term = checkpoint.manifest().term();
    long index = checkpoint.manifest().index();
    ByteBuffer manifest =
        ByteBuffer.wrap(
            Files.readAllBytes(checkpoint.directory().resolve(CheckpointStore.MANIFEST)));
    return new Pin(
        new TermIndexed(term, index),
        new CheckpointListing(term, index, manifest.asReadOnlyBuffer(), state),
        files,
        nanos.getAsLong());
  }

  /** Returns the CRC-32C of a file. */
  static int crc(Path file) throws IOException {
    CRC32C crc = new CRC32C();
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      ByteBuffer bytes = ByteBuffer.allocate(READ_BYTES);
      while (channel.read(bytes.clear()) >= 0) {
        crc.update(bytes.flip());
      }
    }
    return (int) crc.getValue();
  }
}
