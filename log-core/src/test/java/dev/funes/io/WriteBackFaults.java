package dev.funes.io;

import java.nio.file.Path;

/** Lets tests in other packages simulate a disk error during background write-back. */
public final class WriteBackFaults {
  private WriteBackFaults() {}

  /** Records that the kernel could not write back the file's pages. */
  public static void fail(Path file) {
    WriteBack.failed(file);
  }
}
