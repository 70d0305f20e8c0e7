package dev.funes.io;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Opens files for direct I/O ({@code O_DIRECT} of open(2)), which bypasses the page cache.
 * Positions, lengths and buffer addresses must be multiples of the block size.
 */
public final class DirectIo {
  public static final int NO_BLOCKS = 0;

  private static final int BLOCK_BYTES_MIN = 512;
  private static final int BLOCK_BYTES_MAX = 64 << 10;

  /** Null if the JDK does not support direct I/O. */
  private static final @Nullable OpenOption DIRECT = direct();

  private DirectIo() {}

  /** Returns the block size of a file's file system, or {@link #NO_BLOCKS} if it is unusable. */
  public static int blockBytes(Path file) {
    try {
      long bytes = Files.getFileStore(file).getBlockSize();
      return bytes >= BLOCK_BYTES_MIN && bytes <= BLOCK_BYTES_MAX && Long.bitCount(bytes) == 1
          ? (int) bytes
          : NO_BLOCKS;
    } catch (IOException | UnsupportedOperationException e) {
      return NO_BLOCKS;
    }
  }

  /** Returns null on any failure. The caller's buffered fallback then reports real errors. */
  public static @Nullable FileChannel open(Path file, StandardOpenOption access) {
    try {
      return DIRECT == null ? null : FileChannel.open(file, access, DIRECT);
    } catch (IOException | UnsupportedOperationException e) {
      return null;
    }
  }

  /** Uses reflection, because the option is a JDK-specific API that causes a compiler warning. */
  private static @Nullable OpenOption direct() {
    try {
      for (Object each : Class.forName("com.sun.nio.file.ExtendedOpenOption").getEnumConstants()) {
        if (each instanceof OpenOption option && each.toString().equals("DIRECT")) {
          return option;
        }
      }
    } catch (ClassNotFoundException e) {
      return null;
    }
    return null;
  }
}
