package dev.funes.store.backup;

import dev.funes.store.ByteSource;
import dev.funes.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Uploads the files of one Raft group, without the chunks that the store has intact. One thread.
 */
public final class PartWriter {
  private final BackupChunks chunks;
  private final Reuse reuse;
  private final Listener listener;

  /** The size of each chunk in the store that is not known to be corrupt, by hash. */
  private final Map<String, Long> stored;

  /** The chunks that this writer has read from the store, and found intact. */
  private final Set<String> verified = new HashSet<>();

  private final Map<String, BackupFile> previous = new HashMap<>();
  private final List<BackupFile> files = new ArrayList<>();

  /** Which chunks of the store are not uploaded again. */
  public enum Reuse {
    /** Those that it has read and compared with their checksum. */
    VERIFIED,
    /** Those that the store lists with the right size. */
    LISTED,
    NONE
  }

  /** Receives the progress. It may block to slow the upload down, or throw to end it. */
  @FunctionalInterface
  public interface Listener {
    void advanced(long doneBytes, long uploadedBytes) throws IOException;

    /**
     * Reports a chunk in the store that is corrupt, or one of the previous backup that is missing.
     */
    default void foundDamage(StoreException damage) {}
  }

  /**
   * Creates a writer.
   *
   * @param previousId an earlier backup, whose unchanged files need not be read; may be empty
   */
  public PartWriter(BackupChunks chunks, String previousId, Reuse reuse, Listener listener)
      throws StoreException {
    this.chunks = chunks;
    this.reuse = reuse;
    this.listener = listener;
    this.stored = reuse == Reuse.NONE ? new HashMap<>() : chunks.stored();
    if (reuse != Reuse.NONE && !previousId.isEmpty()) {
      remember(previousId);
    }
  }

  private void remember(String id) throws StoreException {
    try {
      BackupManifest backup = new BackupStore(chunks.store()).manifest(id);
      if (chunks.raftGroup() < backup.parts().size()) {
        chunks.files(backup).forEach(file -> previous.put(file.name(), file));
      }
    } catch (StoreException e) {
      if (!e.isDamage()) {
        throw e;
      }
      listener.foundDamage(e);
      if (reuse == Reuse.LISTED) {
        stored.clear(); // Uploading everything also replaces the damaged list.
      }
    }
  }

  /**
   * Adds a file without reading its source, if the previous backup has it intact. Returns whether
   * it does. Otherwise {@link #add} replaces its corrupt and missing chunks.
   */
  public boolean reuse(String name, String identity) throws IOException {
    BackupFile known = previous.get(name);
    if (known == null || !known.identity().equals(identity)) {
      return false;
    }
    for (int i = 0; i < known.chunks().size(); i++) {
      String hash = known.chunks().get(i);
      if (!stored.containsKey(hash)) {
        listener.foundDamage(StoreException.missing(chunks.key(hash)));
      }
      if (!isReusable(hash, known.chunkBytes(i))) {
        return false;
      }
      listener.advanced(0, 0);
    }
    files.add(known);
    listener.advanced(known.sizeBytes(), 0);
    return true;
  }

  private boolean isReusable(String hash, int sizeBytes) throws StoreException {
    Long listedBytes = stored.get(hash);
    if (listedBytes == null) {
      return false;
    }
    try {
      if (listedBytes != sizeBytes) {
        throw StoreException.damaged(chunks.key(hash), "it does not have " + sizeBytes + " bytes");
      }
      if (reuse == Reuse.VERIFIED && !verified.contains(hash)) {
        chunks.read(hash, sizeBytes);
        verified.add(hash);
      }
      return true;
    } catch (StoreException e) {
      if (!e.isDamage()) {
        throw e;
      }
      stored.remove(hash);
      listener.foundDamage(e);
      return false;
    }
  }

  /** Adds a file. See {@link BackupFile} for the arguments. */
  public void add(String name, String identity, long sizeBytes, ByteSource source)
      throws IOException {
    files.add(new BackupFile(name, sizeBytes, identity, upload(sizeBytes, source, listener)));
  }

  /** Uploads the list of the files, and returns the entry for {@link BackupManifest#parts}. */
  public BackupFile finish() throws IOException {
    byte[] list = BackupDocuments.encode(files);
    return part(list.length, upload(list.length, ByteSource.of(list), (_, _) -> {}));
  }

  /** Returns an entry of {@link BackupManifest#parts}. */
  public static BackupFile part(long sizeBytes, List<String> chunks) {
    return new BackupFile("files", sizeBytes, "", chunks);
  }

  private List<String> upload(long sizeBytes, ByteSource source, Listener progress)
      throws IOException {
    List<String> hashes = new ArrayList<>();
    for (long at = 0; at < sizeBytes; at += BackupFile.CHUNK_BYTES) {
      byte[] chunk = new byte[(int) Math.min(BackupFile.CHUNK_BYTES, sizeBytes - at)];
      source.read(at, ByteBuffer.wrap(chunk));
      String hash = BackupChunks.hash(chunk);
      boolean isNew = !isReusable(hash, chunk.length);
      if (isNew) {
        put(hash, chunk);
      }
      hashes.add(hash);
      progress.advanced(chunk.length, isNew ? chunk.length : 0);
    }
    return hashes;
  }

  private void put(String hash, byte[] chunk) throws StoreException {
    chunks.store().put(chunks.key(hash), chunk);
    try {
      chunks.read(hash, chunk.length);
    } catch (StoreException e) {
      if (e.isDamage()) {
        chunks.store().delete(chunks.key(hash)); // An unverified backup would trust it.
      }
      throw e;
    }
    stored.put(hash, (long) chunk.length);
    verified.add(hash);
  }
}
