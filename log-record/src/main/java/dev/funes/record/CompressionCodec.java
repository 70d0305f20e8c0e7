package dev.funes.record;

import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.BLOCKSIZE;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG;
import org.xerial.snappy.SnappyOutputStream;

/** The four codecs, in the formats that Kafka's clients write and read. */
final class CompressionCodec {
  /**
   * Limits the zstd window to 8 MiB, which suffices up to level 19. The decoder allocates the
   * window in native memory before it produces any output, so the sender must not control its size.
   * {@link ZstdWindow} converts the batches of higher levels.
   */
  static final int ZSTD_WINDOW_LOG_MAX = 23;

  private static final int GZIP_BUFFER_BYTES = 8 * 1024;

  private CompressionCodec() {}

  /** Appends the compressed bytes to the target. */
  static void compress(
      Compression compression, byte[] source, int offset, int length, GrowingBuffer target) {
    if (compression == Compression.ZSTD) {
      compressZstd(source, offset, length, target);
      return;
    }
    try (OutputStream out = compressing(compression, target)) {
      out.write(source, offset, length);
    } catch (IOException e) {
      throw new UncheckedIOException("in-memory compression failed", e);
    }
  }

  /** Closing the result writes the last block to the target. */
  static OutputStream compressing(Compression compression, OutputStream target) throws IOException {
    return switch (compression) {
      case GZIP -> new GZIPOutputStream(target, GZIP_BUFFER_BYTES);
      case SNAPPY -> new SnappyOutputStream(target);
      case LZ4 ->
          new LZ4FrameOutputStream(target, BLOCKSIZE.SIZE_64KB, FLG.Bits.BLOCK_INDEPENDENCE);
      case ZSTD -> new ZstdOutputStreamNoFinalizer(target, RecyclingBufferPool.INSTANCE);
      case NONE -> target;
    };
  }

  /**
   * Compresses in one call, so that the frame declares its size and readers need no larger window.
   */
  private static void compressZstd(byte[] source, int offset, int length, GrowingBuffer target) {
    int before = target.size();
    int bound = Math.toIntExact(Zstd.compressBound(length));
    target.resize(before + bound);
    long written =
        Zstd.compressByteArray(
            target.array(), before, bound, source, offset, length, Zstd.defaultCompressionLevel());
    if (Zstd.isError(written)) {
      throw new IllegalStateException("zstd: " + Zstd.getErrorName(written));
    }
    target.resize(before + (int) written);
  }

  /**
   * Returns a stream that decompresses one block at a time. Corrupt input causes an IOException or
   * a RuntimeException, here or during a read.
   */
  static InputStream decompress(Compression compression, ByteBuffer source, int bytesMax)
      throws IOException {
    return switch (compression) {
      case NONE -> new BufferInput(source);
      case GZIP -> new GZIPInputStream(new BufferInput(source), GZIP_BUFFER_BYTES);
      case SNAPPY -> new SnappyInput(source, bytesMax);
      case LZ4 -> new LZ4FrameInputStream(new BufferInput(source), true);
      case ZSTD -> decompressZstd(source, ZSTD_WINDOW_LOG_MAX);
    };
  }

  static InputStream decompressZstd(ByteBuffer source, int windowLogMax) throws IOException {
    ZstdInputStreamNoFinalizer stream =
        new ZstdInputStreamNoFinalizer(new BufferInput(source), RecyclingBufferPool.INSTANCE);
    stream.setLongMax(windowLogMax);
    return stream;
  }
}
