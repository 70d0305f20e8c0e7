package dev.funes.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.fuzz.FuzzTarget;
import dev.funes.record.BatchTarget;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Segment files and their indexes. Every input is tried as both. */
public final class SegmentTarget implements FuzzTarget {
  private static final int INDEX_FOOTER_BYTES = 28;

  @Override
  public List<byte[]> seeds(Path node) throws IOException {
    ByteBuffer first = BatchTarget.batch(Compression.NONE);
    ByteBuffer segment =
        ByteBuffer.allocate(2 * first.remaining()).put(first.duplicate()).put(first.duplicate());
    segment.putLong(first.remaining(), RecordBatch.at(first, 0).nextOffset());
    return List.of(
        segment.array(),
        Files.readAllBytes(
            node.resolve("groups/2/partitions/bulk-0.2/00000000000000000000.index")));
  }

  /** Writes to the working directory, which belongs to this run. */
  @Override
  public void parse(byte[] input) throws IOException {
    Path file = SegmentFiles.log(Path.of("").toAbsolutePath(), 0);
    int footer = input.length - INDEX_FOOTER_BYTES;
    if (footer >= 0 && footer % OffsetIndex.ENTRY_BYTES == 0) {
      int end = input.length - Integer.BYTES;
      FuzzTarget.putChecksum(input, end, 0, end);
    }
    Files.write(file, input);
    SegmentDump.walk(
        file, null, finding -> assertThat(finding.position()).isBetween(0L, (long) input.length));
    if (footer >= 0) {
      ByteBuffer bytes = ByteBuffer.wrap(input);
      OffsetIndex index =
          OffsetIndex.load(
              file, new OffsetIndex.Footer(bytes.getInt(footer + 8), bytes.getInt(footer + 12), 0));
      if (index != null) {
        assertThat(index.unitAtOffset(input[0])).isBetween(0, index.count());
        assertThat(index.unitAtTimestamp(bytes.getLong(0))).isBetween(0, index.count());
      }
    }
  }
}
