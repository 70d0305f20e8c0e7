package dev.funes.log.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.fuzz.FuzzTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checkpoint manifests, which a replica also receives from its leader. */
public final class ManifestTarget implements FuzzTarget {

  @Override
  public List<byte[]> seeds(Path node) throws IOException {
    return List.of(Files.readAllBytes(node.resolve("groups/2/checkpoints/11/manifest")));
  }

  @Override
  public void parse(byte[] input) throws IOException {
    int end = input.length - Integer.BYTES;
    if (end >= 0) {
      FuzzTarget.putChecksum(input, end, 0, end);
    }
    Path file = Path.of("manifest");
    CheckpointManifest manifest;
    try {
      manifest = ManifestFile.decode(input, file);
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("manifest");
      return;
    }
    assertThat(ManifestFile.decode(FuzzTarget.bytes(ManifestFile.encode(manifest)), file))
        .isEqualTo(manifest);
  }
}
