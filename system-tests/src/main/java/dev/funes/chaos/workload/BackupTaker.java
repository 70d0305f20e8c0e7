package dev.funes.chaos.workload;

import dev.funes.chaos.history.StoreOp.BackedUp;
import dev.funes.chaos.history.StoreOp.BackupFailed;
import dev.funes.client.BackupProgress;
import dev.funes.client.FunesException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Takes one backup after another. Once it is stopped, it goes on until one more is complete. */
final class BackupTaker extends WorkloadClient {
  private static final long PAUSE_MILLIS = 40_000;
  private static final long RETRY_MILLIS = 5_000;
  private static final long POLL_MILLIS = 500;
  private static final int LAST_ATTEMPTS_MAX = 15;

  private final StoreRun run;
  private final List<String> completed = new CopyOnWriteArrayList<>();

  /** A backup that is found running cannot be older than the last request that started one. */
  private long beganNanos;

  BackupTaker(StoreRun run) {
    super(run.shared(), "backups");
    this.run = run;
  }

  /** The ids of the complete backups, oldest first. */
  List<String> completed() {
    return List.copyOf(completed);
  }

  @Override
  void run() throws InterruptedException {
    while (!isStopped()) {
      pause(take() ? PAUSE_MILLIS : RETRY_MILLIS);
    }
    for (int i = 0; i < LAST_ATTEMPTS_MAX; i++) {
      if (take()) {
        return;
      }
      Thread.sleep(RETRY_MILLIS);
    }
    log.red("no backup succeeded after the faults; store.ndjson has the errors");
  }

  private boolean take() throws InterruptedException {
    String problem;
    try {
      long requestedNanos = run.now();
      BackupProgress progress = run.admin().startBackup(false, 0);
      if (!progress.wasAlreadyRunning()) {
        beganNanos = requestedNanos;
      }
      while (progress.isRunning()) {
        Thread.sleep(POLL_MILLIS);
        progress = run.admin().describeBackup(progress.id());
      }
      if (progress.isComplete()) {
        run.log()
            .add(new BackedUp(run.now(), beganNanos, progress.id(), progress.paused().toMillis()));
        completed.add(progress.id());
        return true;
      }
      problem = progress.problem();
    } catch (FunesException e) {
      reportIfFatal(e);
      problem = e.getMessage();
    }
    run.log().add(new BackupFailed(run.now(), String.valueOf(problem)));
    return false;
  }
}
