package dev.funes.store.backup;

import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** The chunks of one Raft group, which all backups in a store share. Every read is verified. */
public record BackupChunks(ObjectStore store, int raftGroup) {
  static final String PREFIX = "backups/chunks/";

  /** Returns the name of a chunk with this content. */
  public static String hash(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  public byte[] read(BackupFile file, int index) throws StoreException {
    return read(file.chunks().get(index), file.chunkBytes(index));
  }

  /** Reads a file that is small enough for the heap. */
  public byte[] read(BackupFile file) throws StoreException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (int i = 0; i < file.chunks().size(); i++) {
      all.writeBytes(read(file, i));
    }
    return all.toByteArray();
  }

  /** Reads the files that a backup has of this Raft group. */
  public List<BackupFile> files(BackupManifest backup) throws StoreException {
    String name = "list of Raft group " + raftGroup;
    return List.of(
        BackupDocuments.decode(name, read(backup.parts().get(raftGroup)), BackupFile[].class));
  }

  byte[] read(String hash, int sizeBytes) throws StoreException {
    byte[] content = store.get(key(hash), 0, sizeBytes);
    if (!hash(content).equals(hash)) {
      throw StoreException.damaged(key(hash), "it does not match its checksum");
    }
    return content;
  }

  String key(String hash) {
    return PREFIX + raftGroup + "/" + hash;
  }

  /** Returns the size of every stored chunk, by hash. */
  Map<String, Long> stored() throws StoreException {
    String prefix = key("");
    Map<String, Long> sizes = new HashMap<>();
    for (ObjectInfo object : store.list(prefix)) {
      sizes.put(object.key().substring(prefix.length()), object.sizeBytes());
    }
    return sizes;
  }

  static boolean has(Map<String, Long> stored, BackupFile file) {
    for (int i = 0; i < file.chunks().size(); i++) {
      if (stored.getOrDefault(file.chunks().get(i), -1L) != file.chunkBytes(i)) {
        return false;
      }
    }
    return true;
  }
}
