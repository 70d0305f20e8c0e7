package dev.funes.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.io.AtomicFiles;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.recovery.RecoveryPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The working directories of a recovery, and the renames that put them in place. The file {@code
 * recovering} commits the recovery: before it, the node's data is unchanged, and after it every
 * step can be repeated.
 */
record RecoveryFiles(Path data, Path raftData) {
  private static final String WORK = "recover.tmp";
  private static final String COMMITTED = "recovering";
  private static final String UUID_FILE = "uuid";
  private static final String GROUPS = "groups";

  /** Everything that belongs to the old cluster, in either directory. */
  private static final Pattern REPLACED =
      Pattern.compile(
          "groups|node\\.json(\\.copy)?|refused|restored|restore-gap|clock|identity|founding|([a-z]+-)?[0-9a-f-]{36}");

  /** Renames a file. Tests interrupt it. */
  @FunctionalInterface
  interface Rename {
    void run(Path from, Path to) throws IOException;
  }

  static boolean isUnfinished(Path data) {
    return Files.exists(data.resolve(COMMITTED));
  }

  RecoveryPlan.NodeFiles work() {
    return new RecoveryPlan.NodeFiles(data.resolve(WORK), raftData.resolve(WORK));
  }

  /** Returns the new UUID. A repeated run keeps it, and thereby the objects that it has copied. */
  String begin() throws IOException {
    discard();
    DirectoryOperations.createDirectories(work().data());
    DirectoryOperations.createDirectories(work().raftData());
    return Files.exists(uuidFile()) ? Files.readString(uuidFile()) : UUID.randomUUID().toString();
  }

  void keep(String uuid) throws IOException {
    AtomicFiles.replace(uuidFile(), uuid.getBytes(UTF_8));
  }

  void discard() throws IOException {
    if (!isUnfinished(data)) {
      DirectoryOperations.deleteTree(
          Files.exists(uuidFile()) ? work().data().resolve(GROUPS) : work().data());
      DirectoryOperations.deleteTree(work().raftData());
    }
  }

  void commit() throws IOException {
    rename(uuidFile(), data.resolve(COMMITTED));
  }

  /** Returns the directory that has the old data. */
  Path install(Rename rename) throws IOException {
    Path kept = Path.of("set-aside", "before-" + Files.readString(data.resolve(COMMITTED)));
    if (Files.exists(work().data().resolve(GROUPS))) {
      moveAll(data, data.resolve(kept), rename);
      moveAll(raftData, raftData.resolve(kept), rename);
      rename.run(work().data().resolve(GROUPS), data.resolve(GROUPS));
    }
    for (Path directory : List.of(raftData, data)) {
      if (Files.exists(directory.resolve(WORK))) {
        moveAll(directory.resolve(WORK), directory, rename);
        DirectoryOperations.deleteTree(directory.resolve(WORK));
      }
    }
    Files.delete(data.resolve(COMMITTED));
    DirectoryOperations.fsyncDirectory(data);
    return data.resolve(kept);
  }

  private static void moveAll(Path from, Path to, Rename rename) throws IOException {
    DirectoryOperations.createDirectories(to);
    for (Path file : DirectoryOperations.list(from)) {
      if (REPLACED.matcher(String.valueOf(file.getFileName())).matches()) {
        rename.run(file, to.resolve(from.relativize(file)));
      }
    }
  }

  static void rename(Path from, Path to) throws IOException {
    DirectoryOperations.move(from, to);
    DirectoryOperations.fsyncDirectory(from.toAbsolutePath().getParent());
  }

  private Path uuidFile() {
    return work().data().resolve(UUID_FILE);
  }
}
