package dev.funes.cli.offline;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.log.SegmentDump;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds partition directories, which are those that contain segment files. */
final class PartitionDirectories {
  private PartitionDirectories() {}

  /** Returns the partition directories at or below a directory, sorted by path. */
  static List<Path> below(Path directory) throws IOException {
    requireExists(directory);
    if (!Files.isDirectory(directory)) {
      throw new CommandFailure(ExitCode.USAGE, "not a directory: " + directory);
    }
    // The data directory may be a symbolic link. Links below it are not followed.
    Path start = Files.isSymbolicLink(directory) ? directory.toRealPath() : directory;
    try (Stream<Path> files = Files.walk(start)) {
      List<Path> found =
          files.filter(SegmentDump::isSegment).map(Path::getParent).distinct().sorted().toList();
      if (found.isEmpty()) {
        throw new CommandFailure(
            ExitCode.NOT_FOUND,
            "no segment files (such as 00000000000000000000.log) in " + directory);
      }
      return found;
    }
  }

  static void requireExists(Path path) {
    if (!Files.exists(path)) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "no such file or directory: " + path);
    }
  }
}
