package dev.funes.store.backup;

import java.util.List;

/**
 * One file of a backup.
 *
 * @param name a relative path with slashes
 * @param identity changes whenever the content under this name does; empty if that is not known
 * @param chunks the SHA-256 of each chunk, in hexadecimal
 */
public record BackupFile(String name, long sizeBytes, String identity, List<String> chunks) {
  /** The size of every chunk but the last. */
  public static final int CHUNK_BYTES = 8 << 20;

  public BackupFile {
    chunks = List.copyOf(chunks);
    // A restore resolves the name against a directory, and a chunk becomes part of a key.
    for (String part : name.split("/", -1)) {
      if (!part.matches("[a-zA-Z0-9._-]+") || part.equals(".") || part.equals("..")) {
        throw new IllegalArgumentException("a file has an invalid name");
      }
    }
    if (sizeBytes < 0
        || chunks.size() != Math.ceilDiv(sizeBytes, CHUNK_BYTES)
        || !chunks.stream().allMatch(chunk -> chunk.matches("[0-9a-f]{64}"))) {
      throw new IllegalArgumentException("file " + name + " has invalid chunks");
    }
  }

  public int chunkBytes(int index) {
    return (int) Math.min(CHUNK_BYTES, sizeBytes - (long) index * CHUNK_BYTES);
  }
}
