package dev.funes.raft.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Gives tests in other packages access to the applied mark and the entry size limit. */
public final class RatisFixtures {

  public static final long ENTRY_BYTES_MAX = RatisSettings.ENTRY_BYTES_MAX;

  private RatisFixtures() {}

  public static void deleteAppliedMark(Path groupDirectory) throws IOException {
    Files.delete(groupDirectory.resolve(AppliedMark.FILE));
  }

  /** Replaces the applied mark, even with a lower index. */
  public static void replaceAppliedMark(Path groupDirectory, long index) throws IOException {
    deleteAppliedMark(groupDirectory);
    try (AppliedMark mark = new AppliedMark(groupDirectory)) {
      mark.advance(index);
    }
  }
}
