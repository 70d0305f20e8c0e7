package dev.funes.replication.backup;

import dev.funes.log.checkpoint.Checkpoint;
import dev.funes.log.checkpoint.CheckpointStore;
import dev.funes.replication.apply.DataGroupState;
import dev.funes.replication.checkpoint.Checkpointer;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.disk.DirectoryOperations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The state of a data Raft group at one Raft index, whose files stay on disk until {@link #close}.
 * Thread-safe.
 */
public final class GroupCapture implements AutoCloseable {
  /** Well below the time after which a queued command fails. */
  public static final long PAUSE_MILLIS_MAX = 4_000;

  private final DataGroup group;
  private final Path directory;
  private final CompletableFuture<@Nullable Void> resumed = new CompletableFuture<>();
  private volatile DataGroupState.@Nullable Capture capture;
  private boolean closed; // guarded by this

  /**
   * Prepares a capture.
   *
   * @param directory for the keyed state; it must be on the file system of the Raft group
   */
  public GroupCapture(DataGroup group, Path directory) {
    this.group = group;
    this.directory = directory;
  }

  /** Pauses proposals, waits for those in flight and captures the state. Call it once. */
  public synchronized void take() throws IOException, InterruptedException {
    if (closed) {
      throw new IOException("the capture was discarded");
    }
    Files.createDirectories(directory);
    group.batcher().pause();
    var _ =
        resumed
            .completeOnTimeout(null, PAUSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
            .thenRun(group.batcher()::resume);
    if (!group.batcher().awaitIdle(PAUSE_MILLIS_MAX)) {
      throw new IOException("its entries in flight were not committed in time");
    }
    capture = group.groupState().capture(directory.resolve(Checkpointer.STATE));
  }

  /**
   * Resumes proposals. The result is true if no command was committed between the capture and this
   * call, which holds whether or not the pause or the leadership lasted.
   */
  public CompletableFuture<Boolean> confirm() {
    return group
        .readBarrier()
        .thenApply(_ -> captured().commandIndex() == group.groupState().commandIndex())
        .whenComplete((_, _) -> resume());
  }

  public void resume() {
    resumed.complete(null);
  }

  /** Whether the disk is at its reserve, and closing the capture would free space. */
  public boolean withholdsNeededSpace() {
    return group.groupState().checkpointer().withholdsNeededSpace();
  }

  /** Writes the manifest, which takes fsyncs and therefore waits until the pause is over. */
  Checkpoint checkpoint() throws IOException {
    long index = captured().manifest().index();
    CheckpointStore store = new CheckpointStore(directory);
    Files.move(
        directory.resolve(Checkpointer.STATE), store.prepare(index).resolve(Checkpointer.STATE));
    store.commit(index, captured().manifest());
    return new Checkpoint(captured().manifest(), store.directoryOf(index));
  }

  Path directory() {
    return directory;
  }

  Path groupDirectory() {
    return captured().directory();
  }

  private DataGroupState.Capture captured() {
    DataGroupState.Capture taken = capture;
    if (taken == null) {
      throw new IllegalStateException("raft group " + group.id() + " was not captured");
    }
    return taken;
  }

  @Override
  public synchronized void close() throws IOException {
    resume();
    DataGroupState.Capture taken = capture;
    if (!closed && taken != null) {
      taken.release().run();
    }
    closed = true;
    DirectoryOperations.deleteTree(directory);
  }
}
