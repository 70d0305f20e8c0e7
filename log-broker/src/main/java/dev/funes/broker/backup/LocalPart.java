package dev.funes.broker.backup;

import dev.funes.concurrent.Pacer;
import dev.funes.proto.v1.RunBackupStepRequest;
import dev.funes.proto.v1.RunBackupStepResponse;
import dev.funes.proto.v1.StartBackupRequest;
import dev.funes.replication.backup.GroupCapture;
import dev.funes.replication.backup.GroupUpload;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import dev.funes.store.backup.BackupChunks;
import dev.funes.store.backup.BackupFile;
import dev.funes.store.backup.PartWriter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One Raft group's part of a backup, on the node that captured it. Thread-safe. */
final class LocalPart {
  private static final Logger LOG = LoggerFactory.getLogger(LocalPart.class);

  /**
   * What the parts of a node share.
   *
   * @param uploads limits the uploads that run at once, and with them the chunks on the heap
   * @param listing is held while a captured state is open, which takes native memory
   */
  record Shared(
      NodeStore store,
      Executor threads,
      Semaphore uploads,
      Lock listing,
      Pacer rate,
      BackupMeters meters) {}

  private final GroupCapture capture;
  private final Shared shared;
  private final CountDownLatch discarded = new CountDownLatch(1);
  private volatile long askedNanos = System.nanoTime();

  // Guarded by this.
  private final RunBackupStepResponse.Builder progress = RunBackupStepResponse.newBuilder();
  private boolean started;

  LocalPart(GroupCapture capture, Shared shared) {
    this.capture = capture;
    this.shared = shared;
  }

  GroupCapture capture() {
    return capture;
  }

  long idleNanos() {
    return System.nanoTime() - askedNanos;
  }

  /** Starts the upload unless it has started, and returns its progress. */
  synchronized RunBackupStepResponse upload(RunBackupStepRequest request) {
    askedNanos = System.nanoTime();
    if (!started) {
      started = true;
      shared.threads().execute(() -> run(request));
    }
    if (progress.getListChunksCount() == 0 && capture.withholdsNeededSpace()) {
      progress.setProblem(
          "the leader is low on disk space, and the backup kept it from deleting old segments");
    }
    return progress.build();
  }

  /**
   * Resumes proposals at once. An upload ends after its current chunk, and then frees the files.
   */
  synchronized void discard() {
    capture.resume();
    discarded.countDown();
    if (!started) {
      started = true;
      shared.threads().execute(this::free);
    }
  }

  private void run(RunBackupStepRequest request) {
    try {
      ObjectStore store = shared.store().get();
      GroupUpload upload = listFiles(store);
      synchronized (this) {
        progress.setTotalBytes(upload.sizeBytes());
      }
      shared.uploads().acquire();
      try {
        long rate = request.getOptions().getBytesPerSecond();
        advance(0, 0, rate);
        BackupFile list =
            upload.run(
                new PartWriter(
                    new BackupChunks(store, request.getRaftGroup()),
                    request.getPreviousId(),
                    reuse(request.getOptions()),
                    listener(rate)));
        synchronized (this) {
          progress.setTotalBytes(progress.getDoneBytes());
          progress.addAllListChunks(list.chunks()).setListBytes(list.sizeBytes());
        }
      } finally {
        shared.uploads().release();
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      LOG.debug("raft group {}: the upload of a backup failed", request.getRaftGroup(), e);
      synchronized (this) {
        progress.setProblem(BackupRun.reason(e));
      }
    } finally {
      free();
    }
  }

  private static PartWriter.Reuse reuse(StartBackupRequest options) {
    if (options.getFull()) {
      return PartWriter.Reuse.NONE;
    }
    return options.getSkipVerification() ? PartWriter.Reuse.LISTED : PartWriter.Reuse.VERIFIED;
  }

  private PartWriter.Listener listener(long bytesPerSecond) {
    return new PartWriter.Listener() {
      @Override
      public void advanced(long doneBytes, long uploadedBytes) throws IOException {
        advance(doneBytes, uploadedBytes, bytesPerSecond);
      }

      @Override
      public void foundDamage(StoreException damage) {
        shared.meters().foundDamage();
        LOG.warn("{}; the backup uploads this data again", damage.getMessage());
      }
    };
  }

  private GroupUpload listFiles(ObjectStore store) throws IOException {
    shared.listing().lock();
    try {
      return new GroupUpload(capture, store);
    } finally {
      shared.listing().unlock();
    }
  }

  private void advance(long doneBytes, long uploadedBytes, long bytesPerSecond) throws IOException {
    shared.meters().uploaded(uploadedBytes);
    synchronized (this) {
      progress.setDoneBytes(progress.getDoneBytes() + doneBytes);
      progress.setUploadedBytes(progress.getUploadedBytes() + uploadedBytes);
    }
    try {
      long waitNanos = shared.rate().reserve(uploadedBytes, bytesPerSecond);
      if (discarded.await(waitNanos, TimeUnit.NANOSECONDS)) {
        shared.rate().reset();
        throw new IOException("the upload was cancelled");
      }
    } catch (InterruptedException e) {
      throw new InterruptedIOException("the node is shutting down");
    }
  }

  private void free() {
    try {
      capture.close();
    } catch (IOException e) {
      LOG.warn("cannot delete the temporary files of a backup", e);
    }
  }
}
