package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.StoreOp;
import dev.funes.chaos.history.StoreOp.BackedUp;
import dev.funes.chaos.history.StoreOp.BackupFailed;
import dev.funes.chaos.history.StoreOp.Restored;
import dev.funes.chaos.history.StoreOp.Setup;
import dev.funes.chaos.history.StoreOp.Unusable;
import dev.funes.chaos.history.StoreOp.Verified;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** C27: every complete backup is usable, and each restored one passes {@link RestoredBackup}. */
final class BackupsRestore implements Check {
  @Override
  public String name() {
    return "C27";
  }

  @Override
  public String title() {
    return "a complete backup restores what was acknowledged before it";
  }

  @Override
  public boolean appliesTo(History history) {
    return history.all(Setup.class).stream().anyMatch(Setup::backups);
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    Map<String, BackedUp> untested = new TreeMap<>();
    for (StoreOp op : history.all(StoreOp.class)) {
      switch (op) {
        case BackedUp backup -> {
          untested.put(backup.backup(), backup);
          verdict.count("completed", 1).most("longest pause, ms", backup.pausedMillis());
        }
        case BackupFailed _ -> verdict.count("failed or unknown", 1);
        case Verified verified -> untested.remove(verified.backup());
        case Unusable bad -> {
          untested.remove(bad.backup());
          verdict.red(
              bad.nanos(), "backup %s is unusable: %s".formatted(bad.backup(), bad.problem()));
        }
        case Restored restored -> {
          verdict.count("restored", 1);
          new RestoredBackup(
                  history,
                  Objects.requireNonNull(untested.remove(restored.backup())),
                  restored,
                  verdict)
              .check();
        }
        default -> {}
      }
    }
    untested
        .keySet()
        .forEach(id -> verdict.red("backup %s was neither restored nor verified".formatted(id)));
    return verdict.done(RestoredBackup.COMPARED);
  }
}
