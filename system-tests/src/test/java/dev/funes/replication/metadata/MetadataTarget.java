package dev.funes.replication.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.FeatureLevel;
import dev.funes.fuzz.FuzzTarget;
import dev.funes.log.LogSettings;
import dev.funes.replication.command.MalformedEntryException;
import dev.funes.replication.command.UnknownCommandException;
import dev.funes.replication.security.ProducerOwners;
import dev.funes.replication.security.SecurityMetadataCommand;
import dev.funes.security.Acl;
import dev.funes.security.Operation;
import dev.funes.security.Quota;
import dev.funes.security.ResourceType;
import dev.funes.security.ScramCredential;
import dev.funes.security.ScramMechanism;
import dev.funes.security.SecurityView;
import dev.funes.security.User;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The commands and the snapshot of the metadata Raft group. Every input is tried as both. */
public final class MetadataTarget implements FuzzTarget {
  private static final int SNAPSHOT_HEADER_BYTES = 5;

  @Override
  public List<byte[]> seeds(Path node) throws IOException {
    Acl acl =
        new Acl(
            "alice",
            "*",
            ResourceType.TOPIC,
            "t",
            Acl.Pattern.PREFIX,
            Operation.READ,
            Acl.Effect.ALLOW);
    // A random salt would make every run try other inputs, despite the fixed seed.
    ScramCredential credential =
        ScramCredential.ofSaltedPassword(ScramMechanism.SHA_256, 4096, new byte[24], new byte[32]);
    User user = new User("alice", Map.of(credential.mechanism(), credential), 1);
    Quota quota = new Quota(1, 2, 3);
    ProducerOwners owners = new ProducerOwners();
    owners.allocate("alice", 1, 10);
    Path directory = node.resolve("groups/0");
    byte[] oldest = Files.readAllBytes(directory.resolve(MetadataSnapshot.FILE));
    MetadataSnapshot old = MetadataSnapshot.read(directory);
    new MetadataSnapshot(
            old.at(),
            1,
            1,
            old.lastTopicId(),
            2,
            old.topics(),
            old.placement(),
            old.members(),
            FeatureLevel.SUPPORTED,
            new SecurityView(Map.of("alice", user), List.of(acl), Map.of("alice", quota)),
            owners,
            Catalog.EMPTY
                .withVersion(2)
                .with(
                    new CatalogEntry(
                        CatalogKind.QUEUE.key("q"), 1, 1, 1, true, List.of(), new byte[3])))
        .write(directory);
    return List.of(
        oldest,
        Files.readAllBytes(directory.resolve(MetadataSnapshot.FILE)),
        FuzzTarget.bytes(
            new MetadataCommand.CreateTopic("t", 3, LogSettings.DEFAULTS, 100).encode()),
        FuzzTarget.bytes(
            new MetadataCommand.ChangeCatalog(
                    CatalogChange.NONE
                        .createTopic("q", 1, LogSettings.DEFAULTS)
                        .put(
                            CatalogKind.QUEUE.key("q"),
                            0,
                            new byte[3],
                            1,
                            List.of(CatalogKind.TAP.key("t")))
                        .deleteTopic(2),
                    10,
                    10,
                    1_000)
                .encode()),
        encode(new SecurityMetadataCommand.AddAcls(List.of(acl), 10)),
        encode(new SecurityMetadataCommand.AlterQuota("alice", quota, 10)),
        encode(
            new SecurityMetadataCommand.AlterUser(
                "alice",
                SecurityMetadataCommand.Condition.NONE,
                List.of(credential),
                List.of(),
                10)));
  }

  private static byte[] encode(SecurityMetadataCommand command) {
    return FuzzTarget.bytes(new MetadataCommand.ChangeSecurity(command).encode());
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
