package dev.funes.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes segments without keeping the disk from everybody else. Where it is told of each range
 * that becomes free (mount option {@code discard}), it does hardly anything beside that: while a
 * topic of 5 GiB was deleted at once, records took up to 0.4 s.
 *
 * <p>The names go at once. The content is cut off from its end, some megabytes at a time, by one
 * thread of the process; the kernel deletes what is left of it when the process ends. Who still
 * reads such a file by calls finds it shorter.
 */
final class GradualDeletion {

  /** Smaller files go at once. */
  static final int STEP_BYTES = 8 << 20;

  private static final long STEP_MILLIS = 50;

  /** Whatever there is to delete, after about so many steps it is gone: half a minute. */
  private static final int STEPS = 600;

  /** With less room on the disk everything goes at once. */
  private static final long FREE_BYTES_MIN = 4L << 30;

  /** Each is open until it is gone; more go at once. */
  private static final int FILES_MAX = 1_024;

  private static final Logger LOG = LoggerFactory.getLogger(GradualDeletion.class);

  private static final BlockingQueue<FileChannel> NAMELESS = new ArrayBlockingQueue<>(FILES_MAX);
  private static final AtomicLong LEFT_BYTES = new AtomicLong();

  static {
    Thread.ofPlatform().daemon().name("funes-delete").start(GradualDeletion::run);
  }

  private GradualDeletion() {}

  /**
   * Deletes a segment and its index; one that is not there is fine. Any thread.
   *
   * @param log its log file, which is not mapped any more
   */
  static void delete(Path log) throws IOException {
    // So that nobody gives it another name now; a start deletes an index without a segment.
    Path last = SegmentFiles.indexOf(log);
    try {
      Files.move(log, last, StandardCopyOption.REPLACE_EXISTING);
    } catch (NoSuchFileException e) {
      Files.deleteIfExists(last);
      return;
    }
    FileChannel content = isWorthIt(last) ? FileChannel.open(last, StandardOpenOption.WRITE) : null;
    Files.delete(last);
    if (content != null) {
      LEFT_BYTES.addAndGet(content.size());
      if (!NAMELESS.offer(content)) {
        LEFT_BYTES.addAndGet(-content.size());
        content.close();
      }
    }
  }

  /** A file with another name, such as one in a copy of a checkpoint, keeps its content. */
  private static boolean isWorthIt(Path file) throws IOException {
    return Files.size(file) > STEP_BYTES
        && file.toFile().getUsableSpace() >= FREE_BYTES_MIN
        && file.getFileSystem().supportedFileAttributeViews().contains("unix")
        && Files.getAttribute(file, "unix:nlink").equals(1);
  }

  /** What is still to be deleted of files that have no name any more. Any thread. */
  static long leftBytes() {
    return LEFT_BYTES.get();
  }

  private static void run() {
    while (true) {
      try (FileChannel content = NAMELESS.take()) {
        cutOff(content);
      } catch (InterruptedException e) {
        return;
      } catch (IOException e) {
        LOG.warn("incremental truncation of a deleted segment failed: {}", e.toString());
      }
    }
  }

  /**
   * A multiple of {@link #STEP_BYTES}. Truncating within a cached page, which can have 2 MiB,
   * zeroes the rest of it, even for a socket that is still sending that page.
   */
  static long nextSize(long bytes, long leftBytes) {
    return Math.max(0, bytes - Math.max(1, leftBytes / STEPS)) / STEP_BYTES * STEP_BYTES;
  }

  private static void cutOff(FileChannel content) throws IOException, InterruptedException {
    long bytes = content.size();
    try {
      while (bytes > 0) {
        long step = bytes - nextSize(bytes, LEFT_BYTES.get());
        content.truncate(bytes - step);
        bytes -= step;
        LEFT_BYTES.addAndGet(-step);
        TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
      }
    } finally {
      LEFT_BYTES.addAndGet(-bytes);
    }
  }
}
