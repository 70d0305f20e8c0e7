package dev.funes.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.store.StoreException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest extends StoreContract {
  @TempDir Path directory;

  @Override
  ObjectStore store() {
    return new StoreSettings.Directory(directory).open();
  }

  @Test
  void aMissingRootIsAnOutageAndIsNotCreated() {
    ObjectStore store = new StoreSettings.Directory(directory.resolve("unmounted")).open();

    assertFails(Kind.UNAVAILABLE, "mount", () -> store.put("a/b", new byte[1]));
    assertFails(Kind.UNAVAILABLE, "mount", () -> store.get("a/b"));
    assertFails(Kind.UNAVAILABLE, "mount", () -> store.stat("a/b"));
    assertFails(Kind.UNAVAILABLE, "mount", () -> store.list(""));
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void otherUsersCannotReachTheObjects() throws IOException {
    store().put("a/b/c", new byte[1]);

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("a"))))
        .endsWith("---");
  }

  @Test
  void objectsBehindALinkAreListed(@TempDir Path elsewhere) throws IOException {
    Files.createSymbolicLink(directory.resolve("a"), elsewhere);
    store().put("a/b", new byte[1]);

    assertThat(store().list("a/")).extracting(ObjectInfo::key).containsExactly("a/b");
  }

  @Test
  void anInterruptedUploadIsHiddenAndDiscardedWhenOld() throws IOException {
    Path left = Files.createFile(directory.resolve(".upload-1"));

    assertThat(store().list("")).isEmpty();
    store().discardUnfinished("", 0);
    assertThat(left).exists();
    store().discardUnfinished("", Long.MAX_VALUE);
    assertThat(left).doesNotExist();
  }

  @Test
  void everyChangeAndTruncationOfAManifestIsDetected() throws IOException {
    StoredFile.upload(store(), "f", 3, ByteSource.of(random(3)), random(4));
    byte[] manifest = store().get("f.manifest");

    for (int i = 0; i < manifest.length; i++) {
      byte[] changed = manifest.clone();
      changed[i] ^= 1;
      for (byte[] damaged : new byte[][] {changed, Arrays.copyOf(manifest, i)}) {
        Files.write(directory.resolve("f.manifest"), damaged);
        assertFails(Kind.DAMAGED, "f.manifest", () -> StoredFile.open(store(), "f"));
      }
    }
  }
}
