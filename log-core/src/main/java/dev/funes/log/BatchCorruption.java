package dev.funes.log;

import java.nio.file.Path;

/**
 * Describes a batch in a segment whose bytes differ from what was written.
 *
 * @param file the segment's file
 * @param position the byte position of the corrupt batch
 * @param offset the batch's expected base offset
 * @param problem describes the corruption
 */
public record BatchCorruption(Path file, long position, long offset, String problem) {
  @Override
  public String toString() {
    return file + " is corrupt at byte " + position + " (offset " + offset + "): " + problem;
  }
}
