package dev.funes.store.backup;

import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** The backups in an object store, which may be those of several clusters. Calls block. */
public record BackupStore(ObjectStore store) {
  private static final String MANIFESTS = "backups/manifests/";
  private static final int PROBLEMS_MAX = 100;

  /**
   * What the store holds.
   *
   * @param backups oldest first
   * @param damaged by id, why a manifest cannot be read
   */
  public record Listing(List<BackupManifest> backups, Map<String, String> damaged) {}

  public Listing list() throws StoreException {
    List<BackupManifest> backups = new ArrayList<>();
    Map<String, String> damaged = new TreeMap<>();
    for (ObjectInfo object : store.list(MANIFESTS)) {
      String id = object.key().substring(MANIFESTS.length());
      try {
        if (BackupManifest.isId(id)) {
          backups.add(manifest(id));
        }
      } catch (StoreException e) {
        switch (e.kind()) {
          case DAMAGED -> damaged.put(id, String.valueOf(e.getMessage()));
          case MISSING -> {} // deleted since the listing
          case UNAVAILABLE, SOURCE -> throw e;
        }
      }
    }
    backups.sort(Comparator.comparingLong(BackupManifest::timeMillis));
    return new Listing(backups, damaged);
  }

  /**
   * Returns the newest matching backup whose manifest is intact, without reading the older ones.
   */
  public Optional<BackupManifest> newest(Predicate<BackupManifest> wanted) throws StoreException {
    BackupManifest newest = null;
    for (ObjectInfo object : store.list(MANIFESTS).reversed()) {
      String id = object.key().substring(MANIFESTS.length());
      if (!BackupManifest.isId(id)) {
        continue;
      }
      if (newest != null && BackupManifest.startedBefore(id, newest.id())) {
        break;
      }
      try {
        BackupManifest backup = manifest(id);
        if (wanted.test(backup) && (newest == null || backup.timeMillis() > newest.timeMillis())) {
          newest = backup;
        }
      } catch (StoreException e) {
        if (!e.isDamage()) {
          throw e;
        }
      }
    }
    return Optional.ofNullable(newest);
  }

  public BackupManifest manifest(String id) throws StoreException {
    String key = MANIFESTS + id;
    BackupManifest backup = BackupDocuments.decode(key, store.get(key), BackupManifest.class);
    if (!backup.id().equals(id)) {
      throw StoreException.damaged(key, "it is the manifest of another backup");
    }
    return backup;
  }

  /** Makes a backup visible, after checking that this store has all of its chunks. */
  public void commit(BackupManifest backup, BackupLock lock) throws IOException {
    for (int group = 0; group < backup.parts().size(); group++) {
      BackupChunks chunks = new BackupChunks(store, group);
      Map<String, Long> stored = chunks.stored();
      if (!BackupChunks.has(stored, backup.parts().get(group))
          || !chunks.files(backup).stream().allMatch(file -> BackupChunks.has(stored, file))) {
        throw new IOException(
            "the store lacks chunks that the leader of raft group %d uploaded; all nodes must use the same object store"
                .formatted(group));
      }
    }
    lock.requireHeld();
    store.put(MANIFESTS + backup.id(), BackupDocuments.encode(backup));
    manifest(backup.id());
  }

  /**
   * Reads every chunk of a backup, and returns the first 100 problems.
   *
   * @param progress receives the size of each chunk that was checked
   * @throws StoreException if the store is unavailable, which says nothing about the backup
   */
  public List<String> verify(BackupManifest backup, LongConsumer progress) throws StoreException {
    List<String> problems = new ArrayList<>();
    for (int group = 0; group < backup.parts().size(); group++) {
      BackupChunks chunks = new BackupChunks(store, group);
      List<BackupFile> files = List.of();
      try {
        files = chunks.files(backup);
      } catch (StoreException e) {
        problems.add(problem(group, "the list of files", e));
      }
      for (BackupFile file : files) {
        for (int i = 0; i < file.chunks().size() && problems.size() < PROBLEMS_MAX; i++) {
          try {
            chunks.read(file, i);
          } catch (StoreException e) {
            problems.add(problem(group, file.name(), e));
          }
          progress.accept(file.chunkBytes(i));
        }
      }
    }
    return problems;
  }

  private static String problem(int group, String name, StoreException e) throws StoreException {
    if (!e.isDamage()) {
      throw e;
    }
    return "raft group %d, %s: %s".formatted(group, name, e.getMessage());
  }

  /**
   * Deletes backups, and then every chunk that no other backup needs, including those that an
   * interrupted backup or deletion left. Returns the number of bytes freed.
   */
  public long delete(Collection<String> ids) throws IOException {
    try (BackupLock lock = BackupLock.toDelete(store)) {
      Set<String> needed = needed(ids);
      for (String id : ids) {
        store.delete(MANIFESTS + id);
      }
      long freedBytes = 0;
      for (ObjectInfo chunk : store.list(BackupChunks.PREFIX)) {
        if (!needed.contains(chunk.key())) {
          lock.requireHeld();
          store.delete(chunk.key());
          freedBytes += chunk.sizeBytes();
        }
      }
      lock.requireHeld();
      store.discardUnfinished(BackupChunks.PREFIX, Long.MAX_VALUE);
      return freedBytes;
    }
  }

  private Set<String> needed(Collection<String> deleted) throws StoreException {
    Listing listing = list();
    for (String id : listing.damaged().keySet()) {
      if (!deleted.contains(id)) {
        throw unknownChunks(id);
      }
    }
    Set<String> needed = new HashSet<>();
    for (BackupManifest backup : listing.backups()) {
      if (!deleted.contains(backup.id())) {
        try {
          addChunks(backup, needed);
        } catch (StoreException e) {
          throw e.isDamage() ? unknownChunks(backup.id()) : e;
        }
      }
    }
    return needed;
  }

  private void addChunks(BackupManifest backup, Set<String> keys) throws StoreException {
    for (int group = 0; group < backup.parts().size(); group++) {
      BackupChunks chunks = new BackupChunks(store, group);
      List<BackupFile> files = new ArrayList<>(chunks.files(backup));
      files.add(backup.parts().get(group));
      files.forEach(file -> file.chunks().forEach(hash -> keys.add(chunks.key(hash))));
    }
  }

  private static StoreException unknownChunks(String id) {
    return new StoreException(
        StoreException.Kind.DAMAGED,
        "nothing was deleted, because backup %s is damaged and its chunks are unknown; name it in the same command"
            .formatted(id),
        null);
  }
}
