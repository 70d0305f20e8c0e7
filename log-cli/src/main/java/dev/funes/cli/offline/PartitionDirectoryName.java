package dev.funes.cli.offline;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed name of a partition directory: {@code <topic>-<partition>.<topic id>}, with the suffix
 * {@code .moved-<Raft index>} after a move.
 */
record PartitionDirectoryName(String topic, int partition) {
  private static final Pattern NAME = Pattern.compile("(.+)-(\\d{1,9})\\.\\d+(?:\\.moved-\\d+)?");

  /**
   * Parses the name of a segment's directory. Any other name is used as the topic, with partition
   * 0.
   */
  static PartitionDirectoryName of(Path segmentFile) {
    Path folder = segmentFile.toAbsolutePath().normalize().getParent();
    String name = folder == null ? "" : String.valueOf(folder.getFileName());
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        ? new PartitionDirectoryName(parts.group(1), Integer.parseInt(parts.group(2)))
        : new PartitionDirectoryName(name, 0);
  }
}
