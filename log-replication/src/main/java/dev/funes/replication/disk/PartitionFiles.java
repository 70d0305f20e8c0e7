package dev.funes.replication.disk;

import dev.funes.cluster.PartitionId;
import dev.funes.log.checkpoint.ManifestPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Manages the directories of a Raft group's partitions, which are named {@code
 * <topic>-<partition>.<topic id>}. A partition that came from another Raft group has the suffix
 * {@code .moved-<arrival>}, so that one that returns does not share files with its earlier stay.
 * The suffix {@code .dropped-<raft index>} quarantines the files of a partition that was dropped at
 * that index and created again while a checkpoint still needed them.
 */
public final class PartitionFiles {

  // A file name may have 255 bytes; the numbers and the suffix take up to 55 of them.
  private static final int TOPIC_NAME_LENGTH_MAX = 200;
  private static final String DROPPED = ".dropped-";

  /** The subdirectory of a Raft group's directory that holds its partitions. */
  public static final String DIRECTORY = "partitions";

  private final Path directory;

  public PartitionFiles(Path directory) {
    this.directory = directory;
  }

  /** The directory of a partition that was created in this Raft group. */
  public Path directory(PartitionId id, String topicName) {
    return directory(id, topicName, 0);
  }

  /** Returns a partition's directory. The topic id keeps truncated names unique. */
  public Path directory(PartitionId id, String topicName, long arrival) {
    String name = topicName.substring(0, Math.min(topicName.length(), TOPIC_NAME_LENGTH_MAX));
    return directory.resolve(
        name
            + "-"
            + id.partition()
            + "."
            + id.topicId()
            + (arrival == 0 ? "" : ".moved-" + arrival));
  }

  /** Returns the relative name by which nodes identify a segment file to each other. */
  public static String name(Path file) {
    Path partition = file.toAbsolutePath().getParent();
    return DIRECTORY
        + "/"
        + (partition == null ? "" : partition.getFileName())
        + "/"
        + file.getFileName();
  }

  /** Renames a dropped partition's directory, so that the partition can be created again. */
  void quarantine(PartitionId id, String topicName, long index) throws IOException {
    Path from = directory(id, topicName);
    DirectoryOperations.move(from, quarantine(from, index));
  }

  /** Deletes the quarantined directories of partitions that were dropped up to this index. */
  void deleteQuarantined(long index) throws IOException {
    for (Path each : DirectoryOperations.list(directory)) {
      long droppedIndex = droppedIndex(each);
      if (droppedIndex >= 0 && droppedIndex <= index) {
        DirectoryOperations.deleteTree(each);
      }
    }
  }

  /**
   * Returns true if the directory holds the partition as listed by the checkpoint at this index.
   */
  public boolean isListed(Path partition, ManifestPartition listed, long index) throws IOException {
    Path own = directory(listed);
    if (!partition.toString().startsWith(own.toString())) {
      return false;
    }
    Long droppedIndex = firstDropAfter(index).get(own);
    return partition.equals(droppedIndex == null ? own : quarantine(own, droppedIndex));
  }

  public Path directory(ManifestPartition listed) {
    return directory(
        new PartitionId(listed.topicId(), listed.partition()),
        listed.topicName(),
        listed.arrival());
  }

  /**
   * Restores the directories that the checkpoint at this Raft index lists.
   *
   * @return the other directories. Their partitions were dropped before the checkpoint or created
   *     after it; in the latter case the replay may need their files
   */
  Set<Path> restore(List<ManifestPartition> listed, long index) throws IOException {
    DirectoryOperations.createDirectories(directory);
    Map<Path, Long> quarantine = firstDropAfter(index);
    Set<Path> kept = new HashSet<>();
    for (ManifestPartition each : listed) {
      Path own = directory(each);
      Long droppedIndex = quarantine.get(own);
      if (droppedIndex != null) {
        DirectoryOperations.deleteTree(own);
        DirectoryOperations.move(quarantine(own, droppedIndex), own);
      }
      kept.add(own);
    }
    Set<Path> others = new HashSet<>();
    for (Path each : DirectoryOperations.list(directory)) {
      if (droppedIndex(each) >= 0) {
        DirectoryOperations.deleteTree(each);
      } else if (!kept.contains(each)) {
        others.add(each);
      }
    }
    return others;
  }

  /** Finds each partition's first drop after the index, which has the files of that checkpoint. */
  private Map<Path, Long> firstDropAfter(long index) throws IOException {
    Map<Path, Long> first = new HashMap<>();
    for (Path each : DirectoryOperations.list(directory)) {
      long droppedIndex = droppedIndex(each);
      if (droppedIndex > index) {
        String name = String.valueOf(each.getFileName());
        Path own = directory.resolve(name.substring(0, name.lastIndexOf(DROPPED)));
        first.merge(own, droppedIndex, Math::min);
      }
    }
    return first;
  }

  private static Path quarantine(Path own, long index) {
    return own.resolveSibling(own.getFileName() + DROPPED + index);
  }

  /** Returns -1 unless the directory is quarantined. A topic may itself be named x.dropped-7. */
  private static long droppedIndex(Path path) {
    String name = String.valueOf(path.getFileName());
    int at = name.lastIndexOf(DROPPED);
    if (at < 0) {
      return -1;
    }
    try {
      return Long.parseLong(name.substring(at + DROPPED.length()));
    } catch (NumberFormatException e) {
      return -1;
    }
  }
}
