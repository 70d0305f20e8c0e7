package dev.funes.log;

import java.nio.file.Path;

/**
 * Describes a batch in a segment whose bytes differ from what was written.
 *
 * @param file the segment's file
 * @param position where the damaged batch begins in it
 * @param offset the base offset that the batch has to have
 * @param problem what is wrong with it
 */
public record BatchCorruption(Path file, long position, long offset, String problem) {
  @Override
  public String toString() {
    return file + " is corrupt at byte " + position + " (offset " + offset + "): " + problem;
  }
}
