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

  /** Null where the JDK has no such thing. */
  private static final @Nullable OpenOption DIRECT = direct();

  private DirectIo() {}

  /** The size of a block where a file lies; {@link #NO_BLOCKS} when it has none that will do. */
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

  /**
   * Null when the file cannot be opened so. Whatever else is wrong shows when it is used as usual.
   */
  public static @Nullable FileChannel open(Path file, StandardOpenOption access) {
    try {
      return DIRECT == null ? null : FileChannel.open(file, access, DIRECT);
    } catch (IOException | UnsupportedOperationException e) {
      return null;
    }
  }

  /** By name: the option is the JDK's own, not the platform's, and the compiler warns of it. */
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
