package dev.funes.io;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Syncs an entire file system with Linux's {@code syncfs}, which needs one disk flush for thousands
 * of files.
 *
 * <p>The call reports write errors of any file since the directory was opened. Kernels before 5.8
 * do not report them, so they count as unsupported. Not thread-safe.
 */
public final class FileSystemSync implements AutoCloseable {
  private static final int KERNEL_MAJOR = 5;
  private static final int KERNEL_MINOR = 8;

  private static final @Nullable SystemCalls CALLS =
      reportsWriteErrors() ? SystemCalls.linked() : null;

  private final Path directory;
  private int descriptor;
  private boolean failed;

  private FileSystemSync(Path directory, int descriptor) {
    this.directory = directory;
    this.descriptor = descriptor;
  }

  /** Opens the file system that holds this directory, which must exist. */
  public static FileSystemSync of(Path directory) {
    SystemCalls calls = CALLS;
    return new FileSystemSync(directory, calls == null ? SystemCalls.NONE : calls.open(directory));
  }

  /** Whether {@link #sync} may be called. */
  public boolean isSupported() {
    return descriptor >= 0;
  }

  /**
   * Blocks until all earlier writes are durable.
   *
   * @throws IOException if a write has failed, and on every later call
   */
  public void sync() throws IOException {
    SystemCalls calls = CALLS;
    if (calls == null || descriptor < 0) {
      throw new IllegalStateException("syncfs is not available on this platform");
    }
    failed |= !calls.syncFileSystem(descriptor);
    if (failed) {
      throw new IOException("syncfs failed for the file system of " + directory);
    }
  }

  @Override
  public void close() {
    SystemCalls calls = CALLS;
    if (calls != null && descriptor >= 0) {
      calls.close(descriptor);
      descriptor = SystemCalls.NONE;
    }
  }

  private static boolean reportsWriteErrors() {
    Matcher version =
        Pattern.compile("(\\d+)\\.(\\d+).*").matcher(System.getProperty("os.version", ""));
    if (!version.matches()) {
      return false;
    }
    int major = Integer.parseInt(version.group(1));
    return major > KERNEL_MAJOR
        || (major == KERNEL_MAJOR && Integer.parseInt(version.group(2)) >= KERNEL_MINOR);
  }
}
