package dev.funes.replication.checkpoint;

import dev.funes.cluster.RaftGroupId;
import dev.funes.log.SegmentPosition;
import dev.funes.log.SegmentPrefix;
import dev.funes.log.checkpoint.CheckpointManifest;
import dev.funes.log.checkpoint.CheckpointStore;
import dev.funes.log.checkpoint.ManifestPartition;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.disk.PartitionFiles;
import dev.funes.replication.disk.Quarantine;
import dev.funes.state.KeyedState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies the newest checkpoint of a data Raft group from another node, verifies it completely, and
 * seals it for installation.
 */
public final class CheckpointCopy {

  private final RaftGroupId group;
  private final Path directory;
  private final CheckpointSwitch files;
  private final RemoteCheckpoints remote;
  private final CheckpointCopies.Running running;

  /**
   * @param directory the Raft group's directory
   */
  public CheckpointCopy(
      RaftGroupId group,
      Path directory,
      CheckpointSwitch files,
      RemoteCheckpoints remote,
      CheckpointCopies.Running running) {
    this.group = group;
    this.directory = directory;
    this.files = files;
    this.remote = remote;
    this.running = running;
  }

  /**
   * Copies the checkpoint, or reuses a complete earlier copy.
   *
   * @param firstIndex the first index of the other node's Raft log
   * @param own this node's newest checkpoint
   * @return the checkpoint to install; null if the other node has no newer one
   */
  public @Nullable TermIndexed copy(long firstIndex, TermIndexed own) throws IOException {
    CheckpointManifest sealedCopy = files.arrivedManifest();
    if (sealedCopy != null
        && sealedCopy.index() > own.index()
        && sealedCopy.index() + 1 >= firstIndex) {
      return new TermIndexed(sealedCopy.term(), sealedCopy.index());
    }
    files.unseal();
    CheckpointListing listing = remote.describe(running.from(), group);
    if (listing == null || listing.index() <= own.index()) {
      return null;
    }
    Path incoming = files.incoming();
    DirectoryOperations.createDirectories(incoming);
    CheckpointManifest manifest = manifest(listing, incoming);
    try {
      plan(listing, manifest, incoming);
      copyState(listing, incoming.resolve(Checkpointer.STATE));
      copySegments(manifest, incoming.resolve(PartitionFiles.DIRECTORY));
    } catch (CheckpointCopies.DiskFullException e) {
      // Free the space, or all Raft groups of this node would keep rejecting writes.
      DirectoryOperations.deleteTree(incoming);
      throw e;
    }
    running.requireNotCancelled();
    files.seal();
    return new TermIndexed(manifest.term(), manifest.index());
  }

  private CheckpointManifest manifest(CheckpointListing listing, Path incoming) throws IOException {
    Path arriving = incoming.resolve(CheckpointStore.MANIFEST + ".tmp");
    try (FileChannel out =
        FileChannel.open(
            arriving,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      ByteBuffer bytes = listing.manifest().duplicate();
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      DirectoryOperations.fsync(out, arriving);
    }
    CheckpointManifest manifest = CheckpointStore.manifest(arriving);
    if (manifest.index() != listing.index() || manifest.term() != listing.term()) {
      throw new IOException(
          "node "
              + running.from()
              + " sent the manifest of index "
              + manifest.index()
              + " instead of index "
              + listing.index());
    }
    Files.move(
        arriving,
        incoming.resolve(CheckpointStore.MANIFEST),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
    return manifest;
  }

  /** Computes the size of the copy, and throws if it does not fit on the disk. */
  private void plan(CheckpointListing listing, CheckpointManifest manifest, Path incoming)
      throws IOException {
    long total = listing.files().stream().mapToLong(CheckpointFile::sizeBytes).sum();
    long missing = total;
    Path quarantined = Quarantine.newest(group, directory);
    PartitionFiles copied = new PartitionFiles(incoming.resolve(PartitionFiles.DIRECTORY));
    for (ManifestPartition each : manifest.partitions()) {
      List<SegmentCopy.LocalSource> sources = own(each, quarantined);
      Path target = copied.directory(each);
      for (SegmentPosition segment : each.checkpoint().segments()) {
        total += segment.positionBytes();
        missing += SegmentCopy.missingBytes(sources, target, segment);
      }
    }
    running.total(total);
    running.requireDiskSpace(missing);
  }

  /**
   * Returns the local directories that may hold segments of a partition.
   *
   * @param quarantined the directory of a quarantined replica
   */
  private List<SegmentCopy.LocalSource> own(ManifestPartition listed, @Nullable Path quarantined) {
    List<SegmentCopy.LocalSource> own = new ArrayList<>();
    own.add(new SegmentCopy.LocalSource(partition(directory, listed), false));
    if (quarantined != null) {
      own.add(new SegmentCopy.LocalSource(partition(quarantined, listed), true));
    }
    return own;
  }

  private static Path partition(Path groupFiles, ManifestPartition listed) {
    return new PartitionFiles(groupFiles.resolve(PartitionFiles.DIRECTORY)).directory(listed);
  }

  private void copyState(CheckpointListing listing, Path target) throws IOException {
    DirectoryOperations.createDirectories(target);
    Set<Path> wanted = new HashSet<>();
    for (CheckpointFile file : listing.files()) {
      Path named = target.resolve(Path.of(file.name()).getFileName());
      if (!wanted.add(named)) {
        throw new IOException("node " + running.from() + " lists " + file.name() + " twice");
      }
      CopiedFile.copy(remote, running, group, listing.index(), file, named);
    }
    deleteOthers(target, wanted);
    Path scratch = files.incoming().resolve("tried");
    // Verify the state by reading all of it from a scratch copy.
    KeyedState.restore(target, scratch).close();
    DirectoryOperations.deleteTree(scratch);
  }

  private void copySegments(CheckpointManifest manifest, Path target) throws IOException {
    DirectoryOperations.createDirectories(target);
    Path quarantined = Quarantine.newest(group, directory);
    PartitionFiles copied = new PartitionFiles(target);
    SegmentCopy copy = new SegmentCopy(remote, running, group, manifest.index(), System::nanoTime);
    Set<Path> partitions = new HashSet<>();
    for (ManifestPartition each : manifest.partitions()) {
      Path partition = copied.directory(each);
      partitions.add(partition);
      Files.createDirectories(partition);
      List<SegmentCopy.LocalSource> own = own(each, quarantined);
      Set<Path> segments = new HashSet<>();
      for (SegmentPosition segment : each.checkpoint().segments()) {
        copy.copy(own, partition, segment);
        segments.add(SegmentPrefix.file(partition, segment));
      }
      deleteOthers(partition, segments);
    }
    deleteOthers(target, partitions);
  }

  /** Deletes the leftovers of an earlier, abandoned copy. */
  private static void deleteOthers(Path directory, Set<Path> wanted) throws IOException {
    for (Path each : DirectoryOperations.list(directory)) {
      if (!wanted.contains(each)) {
        DirectoryOperations.deleteTree(each);
      }
    }
  }
}
