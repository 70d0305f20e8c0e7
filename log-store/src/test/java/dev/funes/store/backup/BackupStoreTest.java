package dev.funes.store.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.store.ByteSource;
import dev.funes.store.ObjectInfo;
import dev.funes.store.ObjectStore;
import dev.funes.store.StoreException;
import dev.funes.store.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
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

  private PartWriter writer(String previousId, boolean full) throws IOException {
    uploadedBytes = 0;
    return new PartWriter(
        new BackupChunks(store, 0), previousId, full, (_, bytes) -> uploadedBytes += bytes);
  }

  private BackupManifest backUp(boolean full, byte[]... files) throws IOException {
    PartWriter writer = writer("", full);
    for (int i = 0; i < files.length; i++) {
      writer.add("file-" + i, "v1", files[i].length, ByteSource.of(files[i]));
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
    writer("", false).add("file-0", "", file.length - 10, ByteSource.of(file));
    assertThat(backups.list().backups()).isEmpty();

    BackupManifest backup = backUp(false, file);

    assertThat(uploadedBytes).isEqualTo(20);
    BackupChunks chunks = new BackupChunks(store, 0);
    assertThat(Arrays.equals(chunks.read(chunks.files(backup).getFirst()), file)).isTrue();
  }

  @Test
  void aFileIsReusedOnlyWithItsIdentityAndItsChunks() throws IOException {
    String id = backUp(false, new byte[3]).id();

    assertThat(writer(id, false).reuse("file-0", "v1")).isTrue();
    assertThat(writer(id, false).reuse("file-0", "v2")).isFalse();
    assertThat(writer(id, true).reuse("file-0", "v1")).isFalse();
    store.delete(new BackupChunks(store, 0).key(BackupChunks.hash(new byte[3])));
    assertThat(writer(id, false).reuse("file-0", "v1")).isFalse();
  }

  @Test
  void everyChangedByteTruncationAndMissingObjectIsDetected() throws IOException {
    String id = backUp(false, new byte[3]).id();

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
  void aFullBackupRepairsTheChunksThatItShares() throws IOException {
    String first = backUp(false, new byte[3]).id();
    store.put(new BackupChunks(store, 0).key(BackupChunks.hash(new byte[3])), new byte[] {1, 2, 3});

    backUp(true, new byte[3]);

    assertThat(isIntact(first)).isTrue();
  }

  @Test
  void deletingKeepsSharedChunks() throws IOException {
    String first = backUp(false, new byte[3], new byte[4]).id();
    String second = backUp(false, new byte[3], new byte[5]).id();

    backups.delete(List.of(first));
    assertThat(isIntact(second)).isTrue();
    assertThat(store.list("")).hasSize(4);
    backups.delete(List.of(second));
    assertThat(store.list("")).isEmpty();
  }

  @Test
  void nothingIsDeletedWhileTheChunksOfABackupAreUnknown() throws IOException {
    String first = backUp(false, new byte[3]).id();
    String second = backUp(false, new byte[4]).id();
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
