package dev.funes.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * A segment or another file in an object store, whose every read is verified. Immutable.
 *
 * <p>It consists of two objects. {@code KEY.data} holds the bytes unchanged. {@code KEY.manifest}
 * holds their size, a CRC-32C for each block, and the caller's attachment, such as the segment's
 * index. The manifest is written only after the data has been read back and verified, and is
 * deleted first. A file whose manifest exists is therefore complete.
 */
public final class StoredFile {
  public static final String DATA = ".data";
  public static final String MANIFEST = ".manifest";

  /** A read that starts and ends at multiples of this transfers no extra bytes. */
  public static final int BLOCK_BYTES = 64 << 10;

  private static final int MAGIC = 0x46534631; // "FSF1"
  private static final int HEADER_BYTES = 16;
  private static final int CHUNK_BYTES = 4 << 20;

  private final ObjectStore store;
  private final String key;
  private final long sizeBytes;
  private final int[] checksums;
  private final byte[] attachment;

  private StoredFile(
      ObjectStore store, String key, long sizeBytes, int[] checksums, byte[] attachment) {
    this.store = store;
    this.key = key;
    this.sizeBytes = sizeBytes;
    this.checksums = checksums;
    this.attachment = attachment;
  }

  /** Receives the verified bytes of a file, in order. */
  @FunctionalInterface
  public interface Sink {
    void accept(ByteBuffer bytes) throws IOException;
  }

  /**
   * Uploads a file, reads it back, and writes its manifest. Callers that write to one key at the
   * same time must write the same bytes.
   */
  public static StoredFile upload(
      ObjectStore store, String key, long sizeBytes, ByteSource source, byte[] attachment)
      throws StoreException {
    int[] checksums = new int[blocks(sizeBytes)];
    CRC32C crc = new CRC32C();
    store.put(
        key + DATA,
        sizeBytes,
        (position, into) -> {
          ByteBuffer read = into.slice();
          source.read(position, into);
          for (long at = position; read.hasRemaining(); ) {
            int inBlock = (int) (at % BLOCK_BYTES);
            int count = Math.min(read.remaining(), BLOCK_BYTES - inBlock);
            if (inBlock == 0) {
              crc.reset();
            }
            crc.update(read.slice(read.position(), count));
            checksums[(int) (at / BLOCK_BYTES)] = (int) crc.getValue();
            read.position(read.position() + count);
            at += count;
          }
        });
    StoredFile file = new StoredFile(store, key, sizeBytes, checksums, attachment.clone());
    file.verify();
    byte[] manifest = file.manifest();
    store.put(key + MANIFEST, manifest);
    if (!Arrays.equals(manifest, store.get(key + MANIFEST))) {
      throw StoreException.damaged(key + MANIFEST, "it differs from what was just written");
    }
    return file;
  }

  /** Reads the manifest of a file. */
  public static StoredFile open(ObjectStore store, String key) throws StoreException {
    byte[] bytes = store.get(key + MANIFEST);
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int end = bytes.length - Integer.BYTES;
    if (end < HEADER_BYTES || in.getInt(end) != checksum(bytes, 0, end) || in.getInt() != MAGIC) {
      throw StoreException.damaged(key + MANIFEST, "it does not match its checksum");
    }
    long sizeBytes = in.getLong();
    int attachmentBytes = in.getInt();
    if (sizeBytes < 0
        || attachmentBytes < 0
        || Math.ceilDiv(sizeBytes, BLOCK_BYTES) * Integer.BYTES + attachmentBytes
            != end - HEADER_BYTES) {
      throw StoreException.damaged(key + MANIFEST, "its sizes are inconsistent");
    }
    int[] checksums = new int[blocks(sizeBytes)];
    in.asIntBuffer().get(checksums);
    return new StoredFile(
        store, key, sizeBytes, checksums, Arrays.copyOfRange(bytes, end - attachmentBytes, end));
  }

  /** Reads the manifest of a file, and checks that the data exists and has the expected size. */
  public static StoredFile open(ObjectStore store, String key, long sizeBytes)
      throws StoreException {
    StoredFile file = open(store, key);
    ObjectInfo data = store.stat(key + DATA).orElseThrow(() -> StoreException.missing(key + DATA));
    if (file.sizeBytes != sizeBytes || data.sizeBytes() != sizeBytes) {
      throw StoreException.damaged(key + DATA, "it does not have " + sizeBytes + " bytes");
    }
    return file;
  }

  /** Deletes both objects of a file, if they exist. */
  public static void delete(ObjectStore store, String key) throws StoreException {
    store.delete(key + MANIFEST);
    store.delete(key + DATA);
  }

  public long sizeBytes() {
    return sizeBytes;
  }

  public byte[] attachment() {
    return attachment.clone();
  }

  /** Identifies the content: a CRC-32C of the size and the block checksums. */
  public int checksum() {
    ByteBuffer all = ByteBuffer.allocate(Long.BYTES + checksums.length * Integer.BYTES);
    all.putLong(sizeBytes).asIntBuffer().put(checksums);
    CRC32C crc = new CRC32C();
    crc.update(all.clear());
    return (int) crc.getValue();
  }

  /** Reads a range with one request, and verifies the blocks that it touches. */
  public ByteBuffer read(long position, int length) throws StoreException {
    Objects.checkFromToIndex(position, position + length, sizeBytes);
    long start = position - position % BLOCK_BYTES;
    long end = Math.min(sizeBytes, (long) blocks(position + length) * BLOCK_BYTES);
    byte[] bytes = store.get(key + DATA, start, Math.toIntExact(end - start));
    for (int at = 0; at < bytes.length; at += BLOCK_BYTES) {
      int count = Math.min(BLOCK_BYTES, bytes.length - at);
      if (checksum(bytes, at, count) != checksums[(int) ((start + at) / BLOCK_BYTES)]) {
        throw StoreException.damaged(
            key + DATA, "the block at byte " + (start + at) + " does not match its checksum");
      }
    }
    return ByteBuffer.wrap(bytes, (int) (position - start), length).slice();
  }

  /** Reads and verifies the whole file. */
  public void copyTo(Sink sink) throws IOException {
    for (long at = 0; at < sizeBytes; at += CHUNK_BYTES) {
      sink.accept(chunk(at));
    }
  }

  /** Reads the whole file and compares it with its checksums. */
  public void verify() throws StoreException {
    for (long at = 0; at < sizeBytes; at += CHUNK_BYTES) {
      chunk(at);
    }
  }

  private ByteBuffer chunk(long position) throws StoreException {
    return read(position, (int) Math.min(CHUNK_BYTES, sizeBytes - position));
  }

  /** Returns the content of the manifest object. */
  public byte[] manifest() {
    int end = HEADER_BYTES + checksums.length * Integer.BYTES + attachment.length;
    byte[] bytes = new byte[end + Integer.BYTES];
    ByteBuffer out = ByteBuffer.wrap(bytes);
    out.putInt(MAGIC).putLong(sizeBytes).putInt(attachment.length).asIntBuffer().put(checksums);
    out.put(end - attachment.length, attachment).putInt(end, checksum(bytes, 0, end));
    return bytes;
  }

  private static int blocks(long sizeBytes) {
    return Math.toIntExact(Math.ceilDiv(sizeBytes, BLOCK_BYTES));
  }

  private static int checksum(byte[] bytes, int start, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, start, length);
    return (int) crc.getValue();
  }
}
