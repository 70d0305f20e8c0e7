package dev.funes.client;

import dev.funes.proto.v1.BackupState;
import dev.funes.proto.v1.BackupStatus;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The progress of a backup at one moment. Immutable. */
public final class BackupProgress {
  private final BackupStatus status;
  private final boolean joined;

  BackupProgress(BackupStatus status, boolean joined) {
    this.joined = joined;
    this.status = status;
  }

  /** Returns the id under which the backup is listed once it is complete. */
  public String id() {
    return status.getId();
  }

  /** Returns true if {@link Admin#startBackup} found this backup running instead of starting it. */
  public boolean wasAlreadyRunning() {
    return joined;
  }

  /** Returns true until the backup is complete or has failed. */
  public boolean isRunning() {
    return status.getState() == BackupState.BACKUP_STATE_RUNNING;
  }

  /** Returns true if the backup is in the store and can be restored. */
  public boolean isComplete() {
    return status.getState() == BackupState.BACKUP_STATE_COMPLETE;
  }

  /** Returns why the backup failed, or null if it has not. */
  public @Nullable String problem() {
    return status.getProblem().isEmpty() ? null : status.getProblem();
  }

  /** Returns the directory or URL of the object store. */
  public String location() {
    return status.getLocation();
  }

  /** Returns the size of the backup, which grows until every Raft group has listed its files. */
  public long totalBytes() {
    return status.getTotalBytes();
  }

  /** Returns how much of the backup is in the store. */
  public long doneBytes() {
    return status.getDoneBytes();
  }

  /** Returns the part of {@link #doneBytes} that the store did not have before. */
  public long uploadedBytes() {
    return status.getUploadedBytes();
  }

  /** Returns an upper bound of the time for which the successful capture paused writes. */
  public Duration paused() {
    return Duration.ofMillis(status.getPausedMillis());
  }

  @Override
  public String toString() {
    return "BackupProgress[" + id() + ", " + status.getState() + ", " + status.getProblem() + "]";
  }
}
