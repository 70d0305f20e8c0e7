package dev.funes.log.checkpoint;

import dev.funes.io.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores a Raft group's checkpoints, each in a directory that is named by its Raft index.
 *
 * <p>A checkpoint is built in a {@code .tmp} directory, fsynced, and then renamed atomically. A
 * crash at any step leaves either the previous checkpoint or the new one intact. An invalid
 * checkpoint under its final name is therefore corrupt, not torn, and is rejected. Falling back to
 * an older one is not safe, because the Raft log after it may be purged. Not thread-safe.
 */
public final class CheckpointStore {
  /** The name of the manifest file in a checkpoint's directory. */
  public static final String MANIFEST = "manifest";

  private static final String TEMPORARY = ".tmp";

  private final Path checkpoints;
  private final Steps steps;

  /** Called before each step, so that tests can simulate a crash there. */
  @FunctionalInterface
  interface Steps {
    void before(String step) throws IOException;
  }

  /** The directory is created with the first checkpoint. */
  public CheckpointStore(Path checkpointsDirectory) {
    this(checkpointsDirectory, step -> {});
  }

  CheckpointStore(Path checkpointsDirectory, Steps steps) {
    this.checkpoints = checkpointsDirectory;
    this.steps = steps;
  }

  /**
   * Creates an empty directory for the next checkpoint. The caller may add files with any name
   * except {@code manifest}.
   */
  public Path prepare(long index) throws IOException {
    Path temporary = temporary(index);
    steps.before("delete what a crash left");
    Directories.deleteTree(temporary);
    steps.before("create the directory");
    Files.createDirectories(temporary);
    return temporary;
  }

  /** Makes the prepared checkpoint durable, including all files in its directory. */
  public void commit(long index, CheckpointManifest manifest) throws IOException {
    if (manifest.index() != index) {
      throw new IllegalArgumentException(
          "expected a manifest of index " + index + ", was " + manifest.index());
    }
    Path temporary = temporary(index);
    if (Files.exists(directory(index))) {
      // Apply is deterministic, so the existing checkpoint of this index is equivalent.
      steps.before("drop the second checkpoint of an index");
      Directories.deleteTree(temporary);
      return;
    }
    Path unnamed = temporary.resolve(MANIFEST + TEMPORARY);
    steps.before("write the manifest");
    write(unnamed, ManifestFile.encode(manifest));
    steps.before("name the manifest");
    Files.move(unnamed, temporary.resolve(MANIFEST), StandardCopyOption.ATOMIC_MOVE);
    steps.before("sync the content");
    syncTree(temporary);
    steps.before("name the checkpoint");
    Files.move(temporary, directory(index), StandardCopyOption.ATOMIC_MOVE);
    steps.before("sync the name");
    Directories.sync(checkpoints);
    steps.before("sync the directory's own name");
    Path parent = checkpoints.toAbsolutePath().getParent();
    if (parent != null) {
      Directories.sync(parent);
    }
    steps.before("end");
  }

  /**
   * Returns the checkpoint with the highest index, or null if there is none.
   *
   * @throws dev.funes.log.CorruptLogException if its manifest is corrupt or missing
   */
  public @Nullable Checkpoint newest() throws IOException {
    List<Long> indexes = indexes();
    if (indexes.isEmpty()) {
      return null;
    }
    Path directory = directory(indexes.getLast());
    return new Checkpoint(ManifestFile.read(directory.resolve(MANIFEST)), directory);
  }

  /**
   * Reads a manifest file.
   *
   * @throws dev.funes.log.CorruptLogException if it is corrupt or missing
   */
  public static CheckpointManifest manifest(Path file) throws IOException {
    return ManifestFile.read(file);
  }

  /** Decodes the content of a manifest file, like {@link #manifest(Path)}. */
  public static CheckpointManifest manifest(byte[] content) throws IOException {
    return ManifestFile.decode(content, Path.of(MANIFEST));
  }

  /** Returns the directory for a checkpoint of this index, whether or not it exists. */
  public Path directoryOf(long index) {
    return directory(index);
  }

  /** Deletes the checkpoints below an index, including those that a crash left unfinished. */
  public void deleteOlderThan(long index) throws IOException {
    for (long older : indexes()) {
      if (older < index) {
        // Rename first, so that a partly deleted checkpoint never looks complete.
        steps.before("unname checkpoint " + older);
        Directories.deleteTree(temporary(older));
        Files.move(directory(older), temporary(older), StandardCopyOption.ATOMIC_MOVE);
      }
    }
    for (Path left : list(TEMPORARY)) {
      if (indexOf(left) < index) {
        steps.before("delete " + left.getFileName());
        Directories.deleteTree(left);
      }
    }
  }

  /** Returns the indexes of the committed checkpoints, in ascending order. */
  private List<Long> indexes() throws IOException {
    return list("").stream().map(CheckpointStore::indexOf).sorted().toList();
  }

  private List<Path> list(String suffix) throws IOException {
    if (!Files.exists(checkpoints)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(checkpoints)) {
      return all.filter(path -> path.getFileName().toString().matches("\\d{1,19}" + suffix))
          .toList();
    }
  }

  private static long indexOf(Path directory) {
    return Long.parseLong(directory.getFileName().toString().replace(TEMPORARY, ""));
  }

  private Path directory(long index) {
    return checkpoints.resolve(Long.toString(index));
  }

  private Path temporary(long index) {
    return checkpoints.resolve(index + TEMPORARY);
  }

  private static void write(Path file, ByteBuffer bytes) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
  }

  /** Fsyncs files before the directories that contain them. */
  private static void syncTree(Path directory) throws IOException {
    try (Stream<Path> tree = Files.walk(directory)) {
      for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
        if (Files.isDirectory(path)) {
          Directories.sync(path);
        } else {
          try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
          }
        }
      }
    }
  }
}
