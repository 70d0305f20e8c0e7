package dev.funes.log.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.log.LogSettings;
import dev.funes.log.PartitionCheckpoint;
import dev.funes.log.SegmentPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ManifestFileTest {
  private static final int VERSION_AT = 4;

  @Test
  void keepsTheFirstLayoutUntilASegmentHasAGeneration() throws IOException {
    ByteBuffer plain = ManifestFile.encode(manifest(0));
    ByteBuffer compacted = ManifestFile.encode(manifest(1L << 40));

    assertThat(plain.getInt(VERSION_AT)).isEqualTo(1);
    assertThat(compacted.getInt(VERSION_AT)).isEqualTo(2);
    assertThat(compacted.limit()).isEqualTo(plain.limit() + 2 * Long.BYTES);
    assertThat(decode(plain)).isEqualTo(manifest(0));
    assertThat(decode(compacted)).isEqualTo(manifest(1L << 40));
  }

  private static CheckpointManifest decode(ByteBuffer encoded) throws IOException {
    byte[] bytes = new byte[encoded.limit()];
    encoded.get(0, bytes);
    return ManifestFile.decode(bytes, Path.of("manifest"));
  }

  private static CheckpointManifest manifest(long generation) {
    List<SegmentPosition> segments =
        List.of(
            new SegmentPosition(0, 100, 1, 2, 3, generation),
            new SegmentPosition(10, 200, 4, 5, 6, 0));
    PartitionCheckpoint checkpoint = new PartitionCheckpoint(0, 20, segments);
    return new CheckpointManifest(
        1, 2, 3, List.of(new ManifestPartition(4, 0, "orders", LogSettings.DEFAULTS, checkpoint)));
  }
}
