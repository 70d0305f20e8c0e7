package dev.funes.raft.health;

import dev.funes.cluster.NodeId;
import dev.funes.raft.FatalHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures this node's disk and CPU with the same small task on every node, so that the results are
 * comparable whatever each node leads. Thread-safe.
 */
public final class DelayProbe implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DelayProbe.class);
  private static final int BLOCK_BYTES = 4096;
  private static final long IDLE = Long.MIN_VALUE;

  private final Path directory;
  private final FatalHandler fatal;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Median disk = new Median(3);
  private final Median cpu = new Median(9);
  private volatile long fsyncStartNanos = IDLE;

  private DelayProbe(Path directory, FatalHandler fatal) {
    this.directory = directory;
    this.fatal = fatal;
  }

  /** Starts a thread that writes to a temporary file in the directory. */
  public static DelayProbe start(Path directory, NodeId self, FatalHandler fatal) {
    DelayProbe probe = new DelayProbe(directory, fatal);
    FileChannel file = open(directory.resolve("disk-probe"));
    Thread.ofPlatform().daemon().name("funes-delay-probe-" + self).start(() -> probe.run(file));
    return probe;
  }

  private static @Nullable FileChannel open(Path file) {
    try {
      Files.write(file, new byte[BLOCK_BYTES]);
      return FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    } catch (IOException e) {
      // A node must be able to start on a full disk.
      LOG.warn("this node cannot detect a slow disk until it restarts: {}", e.toString());
      return null;
    }
  }

  /** Includes the fsync in flight, which may never end. */
  public long diskMillis() {
    long start = fsyncStartNanos;
    return Math.max(disk.millis, start == IDLE ? 0 : millisSince(start));
  }

  public long cpuMillis() {
    return cpu.millis;
  }

  private void run(@Nullable FileChannel file) {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    try (file) {
      while (pause()) {
        if (file != null) {
          fsyncStartNanos = System.nanoTime();
          block.clear();
          while (block.hasRemaining()) {
            file.write(block, block.position());
          }
          file.force(false);
          disk.add(millisSince(fsyncStartNanos));
          fsyncStartNanos = IDLE;
        }
      }
    } catch (IOException e) {
      if (closed.getCount() > 0) {
        fatal.fatal("cannot write a file in " + directory + ": " + e.getMessage(), e);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns false once the probe is closed. */
  private boolean pause() throws InterruptedException {
    // A fixed pause would synchronize with the period of a container's CPU quota.
    long millis = ThreadLocalRandom.current().nextLong(450, 550);
    long start = System.nanoTime();
    boolean ended = closed.await(millis, TimeUnit.MILLISECONDS);
    cpu.add(Math.max(0, millisSince(start) - millis));
    return !ended;
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  @Override
  public void close() {
    closed.countDown();
  }

  /** The median of the last few samples. One thread adds them. */
  private static final class Median {
    private final long[] samples;
    private int next;
    volatile long millis;

    Median(int count) {
      samples = new long[count];
    }

    void add(long sample) {
      samples[next] = sample;
      next = (next + 1) % samples.length;
      millis = Arrays.stream(samples).sorted().toArray()[samples.length / 2];
    }
  }
}
