package dev.funes.replication.metadata;

import dev.funes.cluster.CatalogChange;
import dev.funes.log.LogSettings;
import dev.funes.replication.command.UnknownCommandException;
import dev.funes.replication.command.Wire;
import dev.funes.replication.security.SecurityCodec;
import dev.funes.replication.security.SecurityCommand;
import java.nio.ByteBuffer;

/**
 * Everything that may enter the Raft log of the metadata raft group, one an entry: {@code
 * [version:u8][type:u8][body]}. Type numbers are never used again; 5 to 19 are those of {@link
 * PlacementCommand}, and 20 to 29 those of {@link TopicCommand}.
 */
sealed interface MetadataCommand
    permits MetadataCommand.CreateTopic,
        MetadataCommand.AlterTopic,
        MetadataCommand.DeleteTopic,
        MetadataCommand.AllocateProducerId,
        MetadataCommand.AllocateOwnedProducerId,
        MetadataCommand.ChangeSecurity,
        MetadataCommand.ChangeCatalog,
        PlacementCommand,
        TopicCommand {

  /**
   * Makes a topic with the next topic id.
   *
   * @param partitionsMax of the cluster, as the leader has it: apply knows no setting of the node
   */
  record CreateTopic(String name, int partitionCount, LogSettings settings, int partitionsMax)
      implements MetadataCommand {}

  record AlterTopic(String name, LogSettings settings) implements MetadataCommand {}

  record DeleteTopic(String name) implements MetadataCommand {}

  record AllocateProducerId() implements MetadataCommand {}

  /** Requires {@link dev.funes.cluster.FeatureLevel#SECURITY}. */
  record AllocateOwnedProducerId(String owner, int ownersMax) implements MetadataCommand {}

  record ChangeSecurity(SecurityCommand command) implements MetadataCommand {}

  /** Requires {@link dev.funes.cluster.FeatureLevel#QUEUES}. The limits are those of the leader. */
  record ChangeCatalog(CatalogChange change, int partitionsMax, int queuesMax, int bytesMax)
      implements MetadataCommand {}

  byte VERSION = 1;

  default ByteBuffer encode() {
    return switch (this) {
      case CreateTopic create -> {
        ByteBuffer out =
            header(
                (byte) 1, Wire.stringBytes(create.name) + 2 * Integer.BYTES + Wire.SETTINGS_BYTES);
        Wire.putString(out, create.name);
        Wire.putSettings(out, create.settings);
        yield out.putInt(create.partitionCount).putInt(create.partitionsMax).flip();
      }
      case AlterTopic alter -> {
        ByteBuffer out = header((byte) 2, Wire.stringBytes(alter.name) + Wire.SETTINGS_BYTES);
        Wire.putString(out, alter.name);
        Wire.putSettings(out, alter.settings);
        yield out.flip();
      }
      case DeleteTopic(String name) -> {
        ByteBuffer out = header((byte) 3, Wire.stringBytes(name));
        Wire.putString(out, name);
        yield out.flip();
      }
      case AllocateProducerId() -> header((byte) 4, 0).flip();
      case AllocateOwnedProducerId(String owner, int ownersMax) -> {
        ByteBuffer out = header((byte) 30, Wire.stringBytes(owner) + Integer.BYTES);
        Wire.putString(out, owner);
        yield out.putInt(ownersMax).flip();
      }
      case ChangeSecurity(SecurityCommand command) -> {
        ByteBuffer body = SecurityCodec.encode(command);
        yield header((byte) 31, body.remaining()).put(body).flip();
      }
      case ChangeCatalog(CatalogChange change, int partitionsMax, int queuesMax, int bytesMax) -> {
        ByteBuffer body = CatalogCodec.encode(change);
        ByteBuffer out = header((byte) 40, body.remaining() + 3 * Integer.BYTES).put(body);
        yield out.putInt(partitionsMax).putInt(queuesMax).putInt(bytesMax).flip();
      }
      case PlacementCommand _, TopicCommand _ ->
          throw new IllegalStateException("expected its own encoding");
    };
  }

  static ByteBuffer header(byte type, int bodyBytes) {
    return ByteBuffer.allocate(2 * Byte.BYTES + bodyBytes).put(VERSION).put(type);
  }

  /**
   * Reads an entry.
   *
   * @throws dev.funes.replication.command.MalformedEntryException when these are not the bytes of a
   *     command
   * @throws UnknownCommandException when a newer version wrote it
   */
  static MetadataCommand decode(ByteBuffer in) {
    byte version = Wire.readByte(in);
    if (version != VERSION) {
      throw new UnknownCommandException("metadata entry version", version, "version " + VERSION);
    }
    byte type = Wire.readByte(in);
    MetadataCommand command =
        switch (type) {
          case 1 -> readCreate(in);
          case 2 -> new AlterTopic(Wire.readString(in), Wire.readSettings(in));
          case 3 -> new DeleteTopic(Wire.readString(in));
          case 4 -> new AllocateProducerId();
          case 30 -> new AllocateOwnedProducerId(Wire.readString(in), Wire.readInt(in));
          case 31 -> new ChangeSecurity(SecurityCodec.readCommand(in));
          case 40 ->
              new ChangeCatalog(
                  CatalogCodec.readChange(in),
                  Wire.readInt(in),
                  Wire.readInt(in),
                  Wire.readInt(in));
          default -> {
            TopicCommand topic = TopicCommand.decode(type, in);
            yield topic != null ? topic : PlacementCommand.decode(type, in);
          }
        };
    Wire.readEnd(in);
    return command;
  }

  static CreateTopic readCreate(ByteBuffer in) {
    String name = Wire.readString(in);
    LogSettings settings = Wire.readSettings(in);
    return new CreateTopic(name, Wire.readInt(in), settings, Wire.readInt(in));
  }
}
