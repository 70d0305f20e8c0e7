package dev.funes.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Corrupts files the way a power loss or a failing disk can. */
final class FileCorruption {

  private FileCorruption() {}

  /** Cuts a file that is longer; never makes it longer. */
  static void cut(Path file, long bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(bytes);
    }
  }
}
