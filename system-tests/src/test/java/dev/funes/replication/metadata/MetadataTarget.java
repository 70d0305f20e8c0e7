package dev.funes.replication.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.fuzz.FuzzTarget;
import dev.funes.log.LogSettings;
import dev.funes.replication.command.MalformedEntryException;
import dev.funes.replication.command.UnknownCommandException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The commands and the snapshot of the metadata Raft group. Every input is tried as both. */
public final class MetadataTarget implements FuzzTarget {
  private static final int SNAPSHOT_HEADER_BYTES = 5;

  @Override
  public List<byte[]> seeds(Path node) throws IOException {
    return List.of(
        Files.readAllBytes(node.resolve("groups/0/metadata")),
        FuzzTarget.bytes(
            new MetadataCommand.CreateTopic("t", 3, LogSettings.DEFAULTS, 100).encode()));
  }

  @Override
  public void parse(byte[] input) {
    command(input);
    if (input.length >= SNAPSHOT_HEADER_BYTES) {
      FuzzTarget.putChecksum(input, 1, SNAPSHOT_HEADER_BYTES, input.length);
    }
    try {
      MetadataSnapshot.decode(input, Path.of("snapshot"));
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("snapshot");
    }
  }

  private static void command(byte[] input) {
    MetadataCommand command;
    try {
      command = MetadataCommand.decode(ByteBuffer.wrap(input));
    } catch (MalformedEntryException | UnknownCommandException e) {
      return;
    }
    ByteBuffer encoded = command.encode();
    assertThat(MetadataCommand.decode(encoded.duplicate()).encode()).isEqualTo(encoded);
  }
}
