package dev.funes.io;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** Fsyncs several files at once, so that the disk's latency is not paid for each in turn. */
public final class ConcurrentFsync {
  /** For each call, including the calling thread. */
  private static final int THREADS_MAX = 8;

  private static final Executor THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("funes-fsync").factory());

  private ConcurrentFsync() {}

  /**
   * Returns when the data of all files is durable.
   *
   * @throws IOException if any fsync fails. Some files may then still be open
   */
  public static void forceAndClose(Collection<FileChannel> files) throws IOException {
    Queue<FileChannel> left = new ConcurrentLinkedQueue<>(files);
    var workers = new CompletableFuture<?>[Math.min(files.size(), THREADS_MAX)];
    for (int i = 0; i < workers.length; i++) {
      boolean last = i == workers.length - 1;
      workers[i] = CompletableFuture.runAsync(() -> drain(left), last ? Runnable::run : THREADS);
    }
    await(CompletableFuture.allOf(workers));
  }

  /** Waits for fsyncs on other threads, and throws the cause of their UncheckedIOException. */
  public static void await(CompletableFuture<Void> fsyncs) throws IOException {
    try {
      fsyncs.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException failure) {
        throw failure.getCause();
      }
      throw e;
    }
  }

  private static void drain(Queue<FileChannel> files) {
    for (FileChannel next = files.poll(); next != null; next = files.poll()) {
      try (FileChannel file = next) {
        file.force(false);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
