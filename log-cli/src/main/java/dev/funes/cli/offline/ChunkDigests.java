package dev.funes.cli.offline;

import dev.funes.record.RecordBatch;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Computes one digest per fixed range of offsets. Chunks do not depend on segment boundaries, so
 * replicas can be compared chunk by chunk. Only a replica's first chunk may lack earlier batches.
 */
final class ChunkDigests {
  private static final int NONE = 0;

  private final int offsets;
  private final MessageDigest sha256 = sha256();
  private final List<Chunk> chunks = new ArrayList<>();
  private boolean open;
  private long startOffset;
  private long endOffset;

  /**
   * The batches whose base offsets fall into one range.
   *
   * @param startOffset base offset of the first batch
   * @param endOffset offset after the last batch
   * @param sha256 digest of the batches, in hexadecimal
   */
  record Chunk(long startOffset, long endOffset, String sha256) {}

  /**
   * @param offsets offsets per chunk, or 0 to compute no digests
   */
  ChunkDigests(int offsets) {
    this.offsets = offsets;
  }

  /** Adds the next intact batch. */
  void add(RecordBatch batch) {
    if (offsets == NONE) {
      return;
    }
    long base = batch.baseOffset();
    if (open && base / offsets != startOffset / offsets) {
      end();
    }
    if (!open) {
      open = true;
      startOffset = base;
    }
    endOffset = batch.nextOffset();
    sha256.update(batch.bytes());
  }

  private void end() {
    chunks.add(new Chunk(startOffset, endOffset, HexFormat.of().formatHex(sha256.digest())));
    open = false;
  }

  /** Returns all chunks in order. No batches may be added afterwards. */
  List<Chunk> done() {
    if (open) {
      end();
    }
    return List.copyOf(chunks);
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }
}
