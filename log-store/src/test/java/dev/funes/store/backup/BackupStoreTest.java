package dev.funes.store.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.store.ByteSource;
import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import dev.funes.store.StoreSettings;
import dev.funes.store.backup.PartWriter.Reuse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupStoreTest {
  @TempDir Path directory;

  private ObjectStore store;
  private BackupStore backups;
  private long nowMillis;
  private long uploadedBytes;

  @BeforeEach
  void open() {
    store = new StoreSettings.Directory(directory).open();
    backups = new BackupStore(store);
  }

  private PartWriter writer(String previousId, Reuse reuse) throws IOException {
    uploadedBytes = 0;
    return new PartWriter(
        new BackupChunks(store, 0), previousId, reuse, (_, bytes) -> uploadedBytes += bytes);
  }

  private BackupManifest backUp(byte[]... files) throws IOException {
    return backUp(writer("", Reuse.VERIFIED), files);
  }

  private BackupManifest backUp(PartWriter writer, byte[]... files) throws IOException {
    for (int i = 0; i < files.length; i++) {
      if (!writer.reuse("file-" + i, "v1")) {
        writer.add("file-" + i, "v1", files[i].length, ByteSource.of(files[i]));
      }
    }
    return commit(writer.finish());
  }

  private BackupManifest commit(BackupFile part) throws IOException {
    nowMillis += 1_000;
    BackupManifest backup =
        new BackupManifest(
            BackupManifest.newId(nowMillis), "c", nowMillis, 5, 0, 0, 0, 0, List.of(part));
    try (BackupLock lock = BackupLock.toCreate(store)) {
      backups.commit(backup, lock);
    }
    return backup;
  }

  private boolean isIntact(String id) throws StoreException {
    try {
      return backups.verify(backups.manifest(id), _ -> {}).isEmpty();
    } catch (StoreException e) {
      assertThat(e.isDamage()).isTrue();
      return false;
    }
  }

  @Test
  void aFileThatGrewAfterAnInterruptedBackupUploadsOnlyItsLastChunk() throws IOException {
    byte[] file = new byte[BackupFile.CHUNK_BYTES + 20];
    writer("", Reuse.VERIFIED).add("file-0", "", file.length - 10, ByteSource.of(file));
    assertThat(backups.list().backups()).isEmpty();

    BackupManifest backup = backUp(file);

    assertThat(uploadedBytes).isEqualTo(20);
    BackupChunks chunks = new BackupChunks(store, 0);
    assertThat(Arrays.equals(chunks.read(chunks.files(backup).getFirst()), file)).isTrue();
  }

  @Test
  void aFileIsReusedOnlyWithItsIdentityAndItsChunks() throws IOException {
    String id = backUp(new byte[3]).id();

    assertThat(writer(id, Reuse.VERIFIED).reuse("file-0", "v1")).isTrue();
    assertThat(writer(id, Reuse.VERIFIED).reuse("file-0", "v2")).isFalse();
    assertThat(writer(id, Reuse.NONE).reuse("file-0", "v1")).isFalse();
    store.delete(key(new byte[3]));
    assertThat(writer(id, Reuse.VERIFIED).reuse("file-0", "v1")).isFalse();
  }

  @Test
  void everyChangedByteTruncationAndMissingObjectIsDetected() throws IOException {
    String id = backUp(new byte[3]).id();

    assertThat(store.list("")).hasSize(3);
    for (ObjectInfo object : store.list("")) {
      Path file = directory.resolve(object.key());
      byte[] intact = Files.readAllBytes(file);
      for (int i = 0; i < intact.length; i++) {
        byte[] changed = intact.clone();
        changed[i] ^= 1;
        for (byte[] damaged : List.of(changed, Arrays.copyOf(intact, i))) {
          Files.write(file, damaged);
          assertThat(isIntact(id)).as("%s at %d", file, i).isFalse();
        }
      }
      Files.delete(file);
      assertThat(isIntact(id)).isFalse();
      Files.write(file, intact);
    }
    assertThat(isIntact(id)).isTrue();
  }

  @Test
  void aBackupReplacesExactlyTheChunkThatIsCorruptOrMissing() throws IOException {
    byte[] file = new byte[BackupFile.CHUNK_BYTES + 3];
    String first = backUp(file, new byte[5]).id();
    String key = key(new byte[3]);

    for (String previousId : List.of("", first)) {
      for (int sizeBytes : List.of(-1, 2, 3, 4)) {
        if (sizeBytes < 0) {
          store.delete(key);
        } else {
          store.put(key, Arrays.copyOf(new byte[] {1}, sizeBytes));
        }

        String next = backUp(writer(previousId, Reuse.VERIFIED), file, new byte[5]).id();

        assertThat(uploadedBytes).isEqualTo(3);
        assertThat(isIntact(next)).isTrue();
        assertThat(isIntact(first)).isTrue();
      }
    }
  }

  @Test
  void aBackupReplacesACorruptListOfFiles() throws IOException {
    BackupManifest first = backUp(new byte[3]);
    BackupFile list = first.parts().getFirst();
    store.put(
        new BackupChunks(store, 0).key(list.chunks().getFirst()), new byte[list.chunkBytes(0)]);

    backUp(writer(first.id(), Reuse.VERIFIED), new byte[3]);

    assertThat(isIntact(first.id())).isTrue();
  }

  @Test
  void anUnverifiedBackupReadsNoChunkAndAFullOneUploadsAll() throws IOException {
    String first = backUp(new byte[3], new byte[5]).id();
    corrupt(new byte[3]);

    assertThat(isIntact(backUp(writer(first, Reuse.LISTED), new byte[3], new byte[5]).id()))
        .isFalse();
    backUp(writer(first, Reuse.NONE), new byte[3], new byte[5]);

    assertThat(uploadedBytes).isEqualTo(8);
    assertThat(isIntact(first)).isTrue();
  }

  /** Tries every set of corrupt chunks, with every number of backups to keep. */
  @Test
  void aRotationIsStoppedIfItWouldDeleteTheLastIntactBackupAndNotIfOneRemains() throws IOException {
    List<byte[]> files = IntStream.rangeClosed(1, 6).mapToObj(byte[]::new).toList();
    List<BackupManifest> all =
        List.of(
            backUp(files.get(0), files.get(1)),
            backUp(files.get(0), files.get(2)),
            backUp(files.get(0), files.get(1), files.get(3)),
            backUp(files.get(0), files.get(3), files.get(4), files.get(5)));

    for (int corrupt = 0; corrupt < 1 << files.size(); corrupt++) {
      for (int i = 0; i < files.size(); i++) {
        byte[] content = files.get(i).clone();
        content[0] = (byte) (corrupt >> i & 1);
        Files.write(directory.resolve(key(files.get(i))), content);
      }
      for (int keep = 1; keep <= all.size(); keep++) {
        BackupRotation rotation = BackupRotation.keeping(keep, all);
        assertThat(rotation.kept()).hasSize(keep).endsWith(all.getLast());
        if (hasIntact(all)) {
          assertThat(rotation.obstacle(store).isEmpty())
              .as("corrupt %s, keep %d", Integer.toBinaryString(corrupt), keep)
              .isEqualTo(hasIntact(rotation.kept()));
        }
      }
    }
  }

  @Test
  void aRotationDoesNotReadTheChunksThatTheOldBackupsShare() throws IOException {
    List<BackupManifest> all = List.of(backUp(new byte[3]), backUp(new byte[3], new byte[4]));
    corrupt(new byte[3]);

    assertThat(BackupRotation.keeping(1, all).obstacle(store)).isEmpty();
  }

  private boolean hasIntact(List<BackupManifest> some) throws StoreException {
    for (BackupManifest backup : some) {
      if (isIntact(backup.id())) {
        return true;
      }
    }
    return false;
  }

  private String key(byte[] chunk) {
    return new BackupChunks(store, 0).key(BackupChunks.hash(chunk));
  }

  private void corrupt(byte[] chunk) throws StoreException {
    store.put(key(chunk), Arrays.copyOf(new byte[] {1}, chunk.length));
  }

  @Test
  void deletingKeepsSharedChunks() throws IOException {
    String first = backUp(new byte[3], new byte[4]).id();
    String second = backUp(new byte[3], new byte[5]).id();

    backups.delete(List.of(first));
    assertThat(isIntact(second)).isTrue();
    assertThat(store.list("")).hasSize(4);
    backups.delete(List.of(second));
    assertThat(store.list("")).isEmpty();
  }

  @Test
  void nothingIsDeletedWhileTheChunksOfABackupAreUnknown() throws IOException {
    String first = backUp(new byte[3]).id();
    String second = backUp(new byte[4]).id();
    store.put("backups/manifests/" + second, new byte[1]);

    assertThatThrownBy(() -> backups.delete(List.of(first))).hasMessageContaining(second);
    assertThat(isIntact(first)).isTrue();
    backups.delete(List.of(second));
    assertThat(isIntact(first)).isTrue();
  }

  @Test
  void creatingAndDeletingExcludeEachOtherUntilTheLockExpires() throws IOException {
    try (BackupLock _ = BackupLock.toDelete(store)) {
      assertThatThrownBy(() -> BackupLock.toCreate(store)).hasMessageContaining("being deleted");
    }
    try (BackupLock _ = BackupLock.toCreate(store)) {
      assertThatThrownBy(() -> backups.delete(List.of())).hasMessageContaining("being created");
      Path lock = directory.resolve(store.list("").getFirst().key());
      Files.setLastModifiedTime(lock, FileTime.fromMillis(0));
      assertThat(backups.delete(List.of())).isZero();
    }
  }

  @Test
  void aBackupWhoseChunksAreInAnotherStoreIsNotCommitted() throws IOException {
    BackupFile part = PartWriter.part(1, List.of(BackupChunks.hash(new byte[1])));

    assertThatThrownBy(() -> commit(part)).hasMessageContaining("the same object store");
    assertThat(store.list("")).isEmpty();
  }

  @Test
  void aFileCannotLeaveItsDirectory() {
    for (String name : List.of("../x", "/x", "a/../../x", "")) {
      assertThatThrownBy(() -> new BackupFile(name, 0, "", List.of())).hasMessageContaining("name");
    }
  }
}
