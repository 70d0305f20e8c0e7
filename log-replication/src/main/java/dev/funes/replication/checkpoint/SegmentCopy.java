package dev.funes.replication.checkpoint;

import dev.funes.cluster.RaftGroupId;
import dev.funes.log.SegmentPosition;
import dev.funes.log.SegmentPrefix;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.disk.PartitionFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings one segment of a checkpoint here, by the cheapest way there is: what was copied before,
 * what this node has itself, also of a replica that was set aside because something else in it was
 * damaged, and only the rest from the other node. Everything committed is the same on every node,
 * and whether it is says the checksum over the headers, each of which has the checksum of its
 * batch; so a file is only ever taken for the segment when it is that very one.
 */
final class SegmentCopy {

  private static final Logger LOG = LoggerFactory.getLogger(SegmentCopy.class);
  private static final String PART = ".part";
  private static final int TRIES_MAX = 3;

  /** A third of the time after which the other node takes us for gone. */
  private static final long SILENT_NANOS_MAX = CheckpointPins.LEASE_NANOS / 3;

  /**
   * A directory of the partition on this node; need not be there.
   *
   * @param corrupt whether files in it are read to the end before they count as whole
   */
  record Own(Path partition, boolean corrupt) {

    Path file(SegmentPosition segment) {
      return SegmentPrefix.file(partition, segment);
    }
  }

  private final RemoteCheckpoints remote;
  private final CheckpointCopies.Running running;
  private final RaftGroupId group;
  private final long index;
  private final LongSupplier nanos;
  private long heardNanos; // When the other node was last asked for something.

  /**
   * @param index of the checkpoint
   */
  SegmentCopy(
      RemoteCheckpoints remote,
      CheckpointCopies.Running running,
      RaftGroupId group,
      long index,
      LongSupplier nanos) {
    this.remote = remote;
    this.running = running;
    this.group = group;
    this.index = index;
    this.nanos = nanos;
    this.heardNanos = nanos.getAsLong();
  }

  /** What a segment may still take of the disk, by the sizes of files alone. */
  static long missingBytes(List<Own> own, Path target, SegmentPosition segment) throws IOException {
    Path file = SegmentPrefix.file(target, segment);
    long size = segment.positionBytes();
    for (Own each : own) {
      Path here = each.file(segment);
      if (Files.exists(SegmentPrefix.indexFile(here)) && sizeBytes(here) == size) {
        return 0; // Both names for one file.
      }
    }
    return Math.max(0, size - Math.max(sizeBytes(file), sizeBytes(part(file))));
  }

  private static long sizeBytes(Path file) throws IOException {
    try {
      return Files.size(file);
    } catch (NoSuchFileException e) {
      return 0;
    }
  }

  private static Path part(Path file) {
    return file.resolveSibling(file.getFileName() + PART);
  }

  /**
   * Copies a segment, and makes its bytes durable.
   *
   * @param own where the segment may be on this node, the best place first
   * @param target the partition's directory in the copy
   */
  void copy(List<Own> own, Path target, SegmentPosition segment) throws IOException {
    running.requireGoingOn();
    Path file = SegmentPrefix.file(target, segment);
    Path part = part(file);
    keepAlive(file, segment);
    if (isWhole(file, segment, true)) {
      running.have(segment.positionBytes());
      return;
    }
    if (!Files.exists(file) && linkAny(own, file, segment)) {
      running.have(segment.positionBytes());
      return;
    }
    if (Files.exists(file) && !Files.exists(part)) {
      begin(file, part, segment);
    } else if (!Files.exists(part)) {
      beginByOwn(own, part, segment);
    }
    Files.deleteIfExists(file);
    for (int tries = 1; !complete(file, part, segment); tries++) {
      running.have(-segment.positionBytes());
      Files.delete(part);
      if (tries == TRIES_MAX) {
        throw new IOException(
            "node "
                + running.from()
                + " sent a corrupt copy of "
                + name(file)
                + " "
                + tries
                + " times");
      }
    }
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /**
   * To look through what is here takes long, and who reads nothing for a minute is gone: then the
   * checkpoint would be.
   */
  private void keepAlive(Path file, SegmentPosition segment) throws IOException {
    if (nanos.getAsLong() - heardNanos > SILENT_NANOS_MAX) {
      remote.read(running.from(), group, index, name(file), segment.positionBytes(), bytes -> {});
      heardNanos = nanos.getAsLong();
    }
  }

  /** True when the file is what the checkpoint recorded: fetched where it is not, and checked. */
  private boolean complete(Path file, Path part, SegmentPosition segment) throws IOException {
    int from = 0;
    if (Files.exists(part)) {
      from =
          SegmentPrefix.wholeBatches(part, segment.baseOffset(), segment.positionBytes(), true)
              .positionBytes();
    }
    running.have(from);
    long got = CopiedFile.receive(remote, running, group, index, name(file), part, from);
    heardNanos = nanos.getAsLong();
    SegmentPrefix.Found found =
        SegmentPrefix.wholeBatches(part, segment.baseOffset(), segment.positionBytes(), true);
    if (got == segment.positionBytes() && found.is(segment)) {
      return true;
    }
    LOG.warn(
        "raft group {}: {} from node {} is corrupt at byte {} of {} ({} bytes were reused from local files); copying the whole file again",
        group,
        name(file),
        running.from(),
        found.positionBytes(),
        segment.positionBytes(),
        from);
    running.have(segment.positionBytes() - got);
    return false;
  }

  private static boolean isWhole(Path file, SegmentPosition segment, boolean checksums)
      throws IOException {
    try {
      return Files.size(file) == segment.positionBytes()
          && SegmentPrefix.wholeBatches(
                  file, segment.baseOffset(), segment.positionBytes(), checksums)
              .is(segment);
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  private static boolean linkAny(List<Own> own, Path file, SegmentPosition segment)
      throws IOException {
    for (Own each : own) {
      Path here = each.file(segment);
      if (isWhole(each, segment) && link(here, file)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isWhole(Own own, SegmentPosition segment) throws IOException {
    Path here = own.file(segment);
    if (!own.corrupt()) {
      return isWhole(here, segment, false);
    }
    try {
      return isWhole(here, segment, true);
    } catch (IOException e) {
      LOG.info("{} cannot be read; copying it from the other node", here, e);
      return false;
    }
  }

  private static void beginByOwn(List<Own> own, Path part, SegmentPosition segment)
      throws IOException {
    for (Own each : own) {
      Path here = each.file(segment);
      if (Files.exists(here)) {
        try {
          begin(here, part, segment);
          return;
        } catch (IOException e) {
          if (!each.corrupt()) {
            throw e;
          }
          LOG.info("{} can be read only in part", here, e);
          Files.deleteIfExists(part);
        }
      }
    }
  }

  /** Only a file that nothing is appended to any more may be shared. */
  private static boolean link(Path here, Path file) throws IOException {
    if (!Files.exists(SegmentPrefix.indexFile(here))) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(here, StandardOpenOption.WRITE)) {
      DirectoryOperations.force(
          channel, here); // what was applied after the last checkpoint may not be durable
      Files.createLink(file, here);
      return true;
    } catch (UnsupportedOperationException | NoSuchFileException e) {
      return false;
    }
  }

  /** What is whole in a file that is here. */
  private static void begin(Path from, Path part, SegmentPosition segment) throws IOException {
    try (FileChannel in = FileChannel.open(from, StandardOpenOption.READ);
        FileChannel out =
            FileChannel.open(part, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      copy(in, Math.min(in.size(), segment.positionBytes()), out);
    } catch (NoSuchFileException e) {
      LOG.trace("no local data for {}", part, e);
    }
  }

  /** Up to an end, or what there is: a segment that is deleted meanwhile becomes shorter. */
  static void copy(FileChannel in, long end, FileChannel out) throws IOException {
    long copied;
    for (long at = 0; at < end; at += copied) {
      copied = in.transferTo(at, end - at, out);
      if (copied == 0) {
        return;
      }
    }
  }

  private static String name(Path file) {
    return PartitionFiles.name(file);
  }
}
