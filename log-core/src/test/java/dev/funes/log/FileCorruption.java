package dev.funes.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Corrupts files the way a power loss or a failing disk can. */
final class FileCorruption {

  private FileCorruption() {}

  /** Truncates a file. Never extends it. */
  static void truncate(Path file, long bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(bytes);
    }
  }
}
