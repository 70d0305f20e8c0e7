package dev.funes.replication.backup;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionTier;
import dev.funes.log.RemoteSegment;
import dev.funes.replication.tier.TierKeys;
import dev.funes.replication.tier.TierRows;
import dev.funes.state.RowReader;
import dev.funes.store.ByteSource;
import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import dev.funes.store.StoredFile;
import dev.funes.store.backup.BackupChunks;
import dev.funes.store.backup.BackupFile;
import dev.funes.store.backup.PartWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/** Copies the objects of a Raft group's tier into a backup, and from it into a new namespace. */
final class TierFiles {
  /** Replaces {@link TierKeys#group} in the name of a file. */
  private static final String DIRECTORY = "tier/";

  private record Remote(String key, String name, RemoteSegment segment) {}

  private TierFiles() {}

  static boolean isOfTier(BackupFile file) {
    return file.name().startsWith(DIRECTORY);
  }

  /** The name of a segment in a backup, without the suffix of its data or manifest. */
  static String name(String namespace, PartitionTier tier, RemoteSegment segment) {
    return DIRECTORY
        + tier.prefix().substring(TierKeys.group(namespace).length())
        + TierKeys.adoptedName(segment);
  }

  /** Lists the oldest segments first, because retention deletes those next. */
  static List<GroupUpload.Item> items(RowReader rows, ObjectStore store) {
    String namespace = TierRows.namespace(rows);
    List<Remote> remotes = new ArrayList<>();
    if (namespace != null) {
      for (Map.Entry<PartitionId, PartitionTier> tier : TierRows.read(rows).entrySet()) {
        for (RemoteSegment segment : tier.getValue().segments()) {
          String key = tier.getValue().key(segment);
          remotes.add(new Remote(key, name(namespace, tier.getValue(), segment), segment));
        }
      }
    }
    return remotes.stream()
        .sorted(Comparator.comparingLong(remote -> remote.segment.lastAppendMillis()))
        .map(remote ->
            new GroupUpload.Item(
                remote.segment.sizeBytes(), writer -> upload(remote, store, writer)))
        .toList();
  }

  /** The key is the identity, because no two uploads to the tier use the same one. */
  private static void upload(Remote remote, ObjectStore store, PartWriter writer)
      throws IOException {
    String data = remote.name + StoredFile.DATA;
    if (!writer.reuse(data, remote.key)) {
      StoredFile file = StoredFile.open(store, remote.key);
      writer.add(
          data,
          remote.key,
          file.sizeBytes(),
          (position, into) -> into.put(file.read(position, into.remaining())));
    }
    String manifest = remote.name + StoredFile.MANIFEST;
    if (!writer.reuse(manifest, remote.key)) {
      byte[] bytes = StoredFile.open(store, remote.key).manifest();
      writer.add(manifest, remote.key, bytes.length, ByteSource.of(bytes));
    }
  }

  /** Copies one object, unless another replica or an interrupted restore has done so. */
  static void restore(
      BackupChunks chunks,
      BackupFile file,
      ObjectStore target,
      String namespace,
      LongConsumer progress)
      throws StoreException {
    String key = TierKeys.group(namespace) + file.name().substring(DIRECTORY.length());
    if (target.stat(key).map(ObjectInfo::sizeBytes).orElse(-1L) == file.sizeBytes()) {
      progress.accept(file.sizeBytes());
    } else {
      target.put(key, file.sizeBytes(), new ChunkSource(chunks, file, progress));
    }
  }

  /** Reads a file of a backup in order, one chunk at a time. */
  static final class ChunkSource implements ByteSource {
    private final BackupChunks chunks;
    private final BackupFile file;
    private final LongConsumer progress;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private int next;

    ChunkSource(BackupChunks chunks, BackupFile file, LongConsumer progress) {
      this.chunks = chunks;
      this.file = file;
      this.progress = progress;
    }

    @Override
    public void read(long position, ByteBuffer into) throws StoreException {
      while (into.hasRemaining()) {
        if (!chunk.hasRemaining()) {
          chunk = ByteBuffer.wrap(chunks.read(file, next++));
          progress.accept(chunk.remaining());
        }
        int count = Math.min(chunk.remaining(), into.remaining());
        into.put(chunk.slice(chunk.position(), count));
        chunk.position(chunk.position() + count);
      }
    }
  }
}
