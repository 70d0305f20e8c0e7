package dev.funes.store.backup;

import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Splits the backups of one cluster into those that a rotation deletes and those that it keeps.
 * Calls block.
 *
 * @param old oldest first, like {@code kept}
 */
public record BackupRotation(List<BackupManifest> old, List<BackupManifest> kept) {
  /** Keeps the last backups of a list, which has the oldest first. */
  public static BackupRotation keeping(int count, List<BackupManifest> all) {
    int split = Math.max(0, all.size() - count);
    return new BackupRotation(all.subList(0, split), all.subList(split, all.size()));
  }

  /**
   * Returns the corruption in the newest backup, if every kept one has some that an old one lacks.
   * Deleting the old ones could then leave no intact backup.
   *
   * <p>It does not read the chunks that all old backups share with a kept one: if one of those is
   * corrupt, none of the old backups is intact either. It starts with the oldest kept backup, which
   * shares the most.
   */
  public Optional<StoreException> obstacle(ObjectStore store) throws StoreException {
    Set<Chunk> shared = null;
    for (BackupManifest backup : old) {
      try {
        Set<Chunk> chunks = chunks(store, backup);
        if (shared != null) {
          chunks.retainAll(shared);
        }
        shared = chunks;
      } catch (StoreException e) {
        requireDamage(e); // This backup is not intact.
      }
    }
    if (shared == null) {
      return Optional.empty();
    }
    StoreException damage = null;
    for (BackupManifest backup : kept) {
      try {
        for (Chunk chunk : chunks(store, backup)) {
          if (!shared.contains(chunk)) {
            new BackupChunks(store, chunk.raftGroup).read(chunk.hash, chunk.sizeBytes);
          }
        }
        return Optional.empty();
      } catch (StoreException e) {
        requireDamage(e);
        damage = e;
      }
    }
    return Optional.ofNullable(damage);
  }

  private record Chunk(int raftGroup, String hash, int sizeBytes) {}

  /** Reads the lists of files, and returns the chunks that they name. */
  private static Set<Chunk> chunks(ObjectStore store, BackupManifest backup) throws StoreException {
    Set<Chunk> chunks = new HashSet<>();
    for (int group = 0; group < backup.parts().size(); group++) {
      for (BackupFile file : new BackupChunks(store, group).files(backup)) {
        for (int i = 0; i < file.chunks().size(); i++) {
          chunks.add(new Chunk(group, file.chunks().get(i), file.chunkBytes(i)));
        }
      }
    }
    return chunks;
  }

  private static void requireDamage(StoreException e) throws StoreException {
    if (!e.isDamage()) {
      throw e;
    }
  }
}
