package dev.funes.replication.metadata;

import dev.funes.cluster.CatalogChange;
import dev.funes.log.LogSettings;
import dev.funes.replication.command.UnknownCommandException;
import dev.funes.replication.command.WireFormat;
import dev.funes.replication.security.SecurityCodec;
import dev.funes.replication.security.SecurityMetadataCommand;
import java.nio.ByteBuffer;

/**
 * A command in the log of the metadata Raft group. Each entry holds one: {@code
 * [version:u8][type:u8][body]}. Type numbers are never reused; 5 to 19 belong to {@link
 * PlacementCommand}, and 20 to 29 to {@link TopicMetadataCommand}.
 */
sealed interface MetadataCommand
    permits MetadataCommand.CreateTopic,
        MetadataCommand.AlterTopic,
        MetadataCommand.DeleteTopic,
        MetadataCommand.AllocateProducerId,
        MetadataCommand.AllocateOwnedProducerId,
        MetadataCommand.ChangeSecurity,
        MetadataCommand.ChangeCatalog,
        MoveMetadataCommand,
        PlacementCommand,
        TopicMetadataCommand {

  /**
   * Creates a topic with the next topic id.
   *
   * @param partitionsMax the leader's limit for the cluster, because apply must not read node
   *     settings
   */
  record CreateTopic(String name, int partitionCount, LogSettings settings, int partitionsMax)
      implements MetadataCommand {}

  record AlterTopic(String name, LogSettings settings) implements MetadataCommand {}

  record DeleteTopic(String name) implements MetadataCommand {}

  record AllocateProducerId() implements MetadataCommand {}

  record AllocateOwnedProducerId(String owner, int ownersMax) implements MetadataCommand {}

  record ChangeSecurity(SecurityMetadataCommand command) implements MetadataCommand {}

  /** The limits are those of the leader. */
  record ChangeCatalog(CatalogChange change, int partitionsMax, int queuesMax, int bytesMax)
      implements MetadataCommand {}

  byte VERSION = 1;

  default ByteBuffer encode() {
    return switch (this) {
      case CreateTopic create -> {
        ByteBuffer out =
            header(
                (byte) 1,
                WireFormat.stringBytes(create.name)
                    + 2 * Integer.BYTES
                    + WireFormat.SETTINGS_BYTES);
        WireFormat.putString(out, create.name);
        WireFormat.putSettings(out, create.settings);
        yield out.putInt(create.partitionCount).putInt(create.partitionsMax).flip();
      }
      case AlterTopic alter -> {
        ByteBuffer out =
            header((byte) 2, WireFormat.stringBytes(alter.name) + WireFormat.SETTINGS_BYTES);
        WireFormat.putString(out, alter.name);
        WireFormat.putSettings(out, alter.settings);
        yield out.flip();
      }
      case DeleteTopic(String name) -> {
        ByteBuffer out = header((byte) 3, WireFormat.stringBytes(name));
        WireFormat.putString(out, name);
        yield out.flip();
      }
      case AllocateProducerId() -> header((byte) 4, 0).flip();
      case AllocateOwnedProducerId(String owner, int ownersMax) -> {
        ByteBuffer out = header((byte) 30, WireFormat.stringBytes(owner) + Integer.BYTES);
        WireFormat.putString(out, owner);
        yield out.putInt(ownersMax).flip();
      }
      case ChangeSecurity(SecurityMetadataCommand command) -> {
        ByteBuffer body = SecurityCodec.encode(command);
        yield header((byte) 31, body.remaining()).put(body).flip();
      }
      case ChangeCatalog(CatalogChange change, int partitionsMax, int queuesMax, int bytesMax) -> {
        ByteBuffer body = CatalogCodec.encode(change);
        ByteBuffer out = header((byte) 40, body.remaining() + 3 * Integer.BYTES).put(body);
        yield out.putInt(partitionsMax).putInt(queuesMax).putInt(bytesMax).flip();
      }
      case PlacementCommand _, MoveMetadataCommand _, TopicMetadataCommand _ ->
          throw new IllegalStateException("expected its own encoding");
    };
  }

  static ByteBuffer header(byte type, int bodyBytes) {
    return ByteBuffer.allocate(2 * Byte.BYTES + bodyBytes).put(VERSION).put(type);
  }

  /**
   * Decodes an entry.
   *
   * @throws dev.funes.replication.command.MalformedEntryException if the bytes are not a valid
   *     command
   * @throws UnknownCommandException if a newer version wrote it
   */
  static MetadataCommand decode(ByteBuffer in) {
    byte version = WireFormat.readByte(in);
    if (version != VERSION) {
      throw new UnknownCommandException("metadata entry version", version, "version " + VERSION);
    }
    byte type = WireFormat.readByte(in);
    MetadataCommand command =
        switch (type) {
          case 1 -> readCreate(in);
          case 2 -> new AlterTopic(WireFormat.readString(in), WireFormat.readSettings(in));
          case 3 -> new DeleteTopic(WireFormat.readString(in));
          case 4 -> new AllocateProducerId();
          case 30 -> new AllocateOwnedProducerId(WireFormat.readString(in), WireFormat.readInt(in));
          case 31 -> new ChangeSecurity(SecurityCodec.readCommand(in));
          case 40 ->
              new ChangeCatalog(
                  CatalogCodec.readChange(in),
                  WireFormat.readInt(in),
                  WireFormat.readInt(in),
                  WireFormat.readInt(in));
          default -> {
            if (MoveWire.hasType(type)) {
              yield MoveWire.decode(type, in);
            }
            TopicMetadataCommand topic = TopicMetadataCommand.decode(type, in);
            yield topic != null ? topic : PlacementCommand.decode(type, in);
          }
        };
    WireFormat.readEnd(in);
    return command;
  }

  static CreateTopic readCreate(ByteBuffer in) {
    String name = WireFormat.readString(in);
    LogSettings settings = WireFormat.readSettings(in);
    return new CreateTopic(name, WireFormat.readInt(in), settings, WireFormat.readInt(in));
  }
}
