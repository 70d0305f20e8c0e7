package dev.funes.log;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Fetches a partition's batches from another replica, whose bytes are identical to the local ones.
 */
@FunctionalInterface
public interface BatchSource {
  /**
   * Returns one or more complete, consecutive batches, starting at this base offset. Blocks on
   * requests to other nodes.
   *
   * @param generation the segment's generation; other generations have different bytes at the same
   *     offsets
   * @throws IOException if no replica can supply the batches
   */
  ByteBuffer batchesFrom(long baseOffset, long generation) throws IOException, InterruptedException;
}
