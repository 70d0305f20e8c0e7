package dev.funes.store.backup;

import dev.funes.store.ByteSource;
import dev.funes.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Uploads the files of one Raft group, without the chunks that the store has. One thread. */
public final class PartWriter {
  private final BackupChunks chunks;
  private final Listener listener;
  private final Map<String, Long> stored;
  private final Map<String, BackupFile> previous = new HashMap<>();
  private final List<BackupFile> files = new ArrayList<>();

  /** Receives the progress. It may block to slow the upload down, or throw to end it. */
  @FunctionalInterface
  public interface Listener {
    void advanced(long doneBytes, long uploadedBytes) throws IOException;
  }

  /**
   * Creates a writer.
   *
   * @param previousId an earlier backup, whose unchanged files need not be read; may be empty
   * @param full true to upload every chunk, which replaces those that are damaged
   */
  public PartWriter(BackupChunks chunks, String previousId, boolean full, Listener listener)
      throws StoreException {
    this.chunks = chunks;
    this.listener = listener;
    this.stored = full ? new HashMap<>() : chunks.stored();
    if (!full && !previousId.isEmpty()) {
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
      stored.clear(); // Uploading everything also replaces the damaged list.
    }
  }

  /** Adds a file without reading it, if the previous backup has it. Returns whether it does. */
  public boolean reuse(String name, String identity) throws IOException {
    BackupFile known = previous.get(name);
    if (known == null || !known.identity().equals(identity) || !BackupChunks.has(stored, known)) {
      return false;
    }
    files.add(known);
    listener.advanced(known.sizeBytes(), 0);
    return true;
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
      boolean isNew = stored.getOrDefault(hash, -1L) != chunk.length;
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
        chunks.store().delete(chunks.key(hash)); // The next backup would trust it.
      }
      throw e;
    }
    stored.put(hash, (long) chunk.length);
  }
}
