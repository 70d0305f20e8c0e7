package dev.funes.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.store.StoreException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The behavior that every kind of store has. */
abstract class StoreContract {
  /** An empty store. */
  abstract ObjectStore store();

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  static void assertFails(Kind kind, String message, ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(StoreException.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }

  @Test
  void objectsAreWrittenReplacedListedAndDeleted() throws IOException {
    store().put("a/b/2", random(9));
    store().put("a/b/2", random(5));
    store().put("a/1", new byte[0]);
    store().put("ab/3", random(1));

    assertThat(store().get("a/b/2")).isEqualTo(random(5));
    assertThat(store().get("a/1")).isEmpty();
    assertThat(store().get("a/b/2", 1, 3)).isEqualTo(Arrays.copyOfRange(random(5), 1, 4));
    assertThat(store().stat("a/b/2").orElseThrow().sizeBytes()).isEqualTo(5);
    assertThat(store().list("a/")).extracting(ObjectInfo::key).containsExactly("a/1", "a/b/2");
    assertThat(store().list("none/")).isEmpty();

    store().delete("a/b/2");
    store().delete("a/b/2");
    assertThat(store().stat("a/b/2")).isEmpty();
    assertThat(store().list("")).extracting(ObjectInfo::key).containsExactly("a/1", "ab/3");
  }

  @Test
  void missingAndShortObjectsAreDistinguished() throws IOException {
    store().put("short", random(10));

    assertFails(Kind.MISSING, "none", () -> store().get("none"));
    assertFails(Kind.MISSING, "none", () -> store().get("none", 0, 1));
    assertFails(Kind.DAMAGED, "shorter than 11", () -> store().get("short", 5, 6));
    assertFails(Kind.DAMAGED, "shorter than 21", () -> store().get("short", 20, 1));
    assertThatThrownBy(() -> store().get("../up")).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aFileOfSeveralPartsIsReadBackInAnyRange() throws IOException {
    byte[] content = random(S3Upload.PART_BYTES + 70_001);
    int checksum =
        StoredFile.upload(store(), "f", content.length, ByteSource.of(content), random(7))
            .checksum();

    StoredFile file = StoredFile.open(store(), "f");
    assertThat(file.attachment()).isEqualTo(random(7));
    assertThat(file.checksum()).isEqualTo(checksum);
    for (int start : new int[] {0, 65_535, S3Upload.PART_BYTES - 1, content.length - 66_000}) {
      assertThat(file.read(start, 66_000)).isEqualTo(ByteBuffer.wrap(content, start, 66_000));
    }
    ByteBuffer copy = ByteBuffer.allocate(content.length);
    file.copyTo(copy::put);
    assertThat(copy.flip()).isEqualTo(ByteBuffer.wrap(content));
    StoredFile.delete(store(), "f");
    assertThat(store().list("")).isEmpty();
  }

  @Test
  void aChangedByteFailsOnlyTheReadsOfItsBlock() throws IOException {
    byte[] content = random(3 * StoredFile.BLOCK_BYTES);
    StoredFile file =
        StoredFile.upload(store(), "f", content.length, ByteSource.of(content), new byte[0]);
    content[StoredFile.BLOCK_BYTES + 9] ^= 1;
    store().put("f.data", content);

    assertThat(file.read(0, 10)).isEqualTo(ByteBuffer.wrap(content, 0, 10));
    assertFails(Kind.DAMAGED, "byte 65536", () -> file.read(StoredFile.BLOCK_BYTES, 1));
    assertFails(Kind.DAMAGED, "byte 65536", file::verify);
  }

  @Test
  void aSourceThatFailsLeavesNoObject() throws IOException {
    ByteSource failing =
        (position, into) -> {
          if (position >= S3Upload.PART_BYTES) {
            throw new IOException("disk error");
          }
          into.position(into.limit());
        };

    assertFails(
        Kind.SOURCE, "disk error", () -> store().put("f", S3Upload.PART_BYTES + 1, failing));
    store().discardUnfinished("", Long.MAX_VALUE);
    assertThat(store().list("")).isEmpty();
  }
}
