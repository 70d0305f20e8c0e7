package dev.funes.replication.metadata;

import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.replication.command.MalformedEntryException;
import dev.funes.replication.command.WireFormat;
import dev.funes.replication.metadata.TopicOutcome.Altered;
import dev.funes.replication.metadata.TopicOutcome.Created;
import dev.funes.replication.metadata.TopicOutcome.Deleted;
import dev.funes.replication.metadata.TopicOutcome.Invalid;
import dev.funes.replication.metadata.TopicOutcome.LimitExceeded;
import dev.funes.replication.metadata.TopicOutcome.TopicExists;
import dev.funes.replication.metadata.TopicOutcome.UnknownTopic;
import dev.funes.replication.security.SecurityCodec;
import dev.funes.replication.security.SecurityOutcome;
import java.nio.ByteBuffer;

/**
 * The result of applying a metadata command. It has no version, because it is never stored and only
 * the node that wrote it reads it.
 */
sealed interface MetadataReply {

  /** The reply to a topic command. {@link #encode} rejects outcomes that apply cannot produce. */
  record OfTopic(TopicOutcome outcome) implements MetadataReply {}

  record ProducerId(long producerId) implements MetadataReply {}

  /** The reply to a placement command, with the same restriction as {@link OfTopic}. */
  record OfPlacement(PlacementOutcome outcome) implements MetadataReply {}

  record OfSecurity(SecurityOutcome.Applied outcome) implements MetadataReply {}

  record OfCatalog(CatalogOutcome outcome) implements MetadataReply {}

  byte CREATED = 1;
  byte ALTERED = 2;
  byte DELETED = 3;
  byte EXISTS = 4;
  byte UNKNOWN = 5;
  byte LIMIT = 6;
  byte INVALID = 7;
  byte PRODUCER_ID = 8;
  byte PLACED = 9;
  byte NOT_PLACED = 10;
  byte MOVED = 11;
  byte NOT_YET = 12;
  byte SECURITY = 13;
  byte CATALOG = 14;

  default ByteBuffer encode() {
    return switch (this) {
      case ProducerId(long producerId) ->
          allocate(PRODUCER_ID, Long.BYTES).putLong(producerId).flip();
      case OfPlacement(PlacementOutcome outcome) -> placement(outcome);
      case OfSecurity(SecurityOutcome.Applied outcome) -> {
        ByteBuffer body = SecurityCodec.encode(outcome);
        yield allocate(SECURITY, body.remaining()).put(body).flip();
      }
      case OfCatalog(CatalogOutcome.Failed(TopicOutcome cause)) -> new OfTopic(cause).encode();
      case OfCatalog(CatalogOutcome outcome) -> {
        ByteBuffer body = CatalogCodec.encode(outcome);
        yield allocate(CATALOG, body.remaining()).put(body).flip();
      }
      case OfTopic(TopicOutcome outcome) ->
          switch (outcome) {
            case Created(Topic topic) -> topic(CREATED, topic);
            case Altered(Topic topic) -> topic(ALTERED, topic);
            case Deleted(Topic topic) -> topic(DELETED, topic);
            case TopicExists(Topic topic) -> topic(EXISTS, topic);
            case UnknownTopic(String name) -> {
              ByteBuffer out = allocate(UNKNOWN, WireFormat.stringBytes(name));
              WireFormat.putString(out, name);
              yield out.flip();
            }
            case LimitExceeded(long max) -> allocate(LIMIT, Long.BYTES).putLong(max).flip();
            case Invalid(String field, String why) -> {
              ByteBuffer out =
                  allocate(INVALID, WireFormat.stringBytes(field) + WireFormat.stringBytes(why));
              WireFormat.putString(out, field);
              WireFormat.putString(out, why);
              yield out.flip();
            }
            case TopicOutcome.NotLeader _,
                TopicOutcome.Busy _,
                TopicOutcome.DiskFull _,
                TopicOutcome.UnknownOutcome _ ->
                throw new IllegalStateException(
                    "unexpected outcome of an applied command: " + outcome);
          };
    };
  }

  private static ByteBuffer placement(PlacementOutcome outcome) {
    return switch (outcome) {
      case PlacementOutcome.Done() -> allocate(PLACED, 0).flip();
      case PlacementOutcome.Invalid(String field, String why) -> {
        ByteBuffer out =
            allocate(NOT_PLACED, WireFormat.stringBytes(field) + WireFormat.stringBytes(why));
        WireFormat.putString(out, field);
        WireFormat.putString(out, why);
        yield out.flip();
      }
      case PlacementOutcome.Moved(var replicas) -> {
        ByteBuffer out = allocate(MOVED, PlacementWire.idsBytes(replicas));
        PlacementWire.putIds(out, replicas);
        yield out.flip();
      }
      case PlacementOutcome.Busy(long retryAfterMillis) ->
          allocate(NOT_YET, Long.BYTES).putLong(retryAfterMillis).flip();
      case PlacementOutcome.NotLeader _, PlacementOutcome.UnknownOutcome _ ->
          throw new IllegalStateException("unexpected outcome of an applied command: " + outcome);
    };
  }

  private static ByteBuffer allocate(byte type, int bodyBytes) {
    return ByteBuffer.allocate(Byte.BYTES + bodyBytes).put(type);
  }

  private static ByteBuffer topic(byte type, Topic topic) {
    ByteBuffer out =
        allocate(type, topicBytes(topic) + TopicMetadataCommand.configsBytes(topic.configs()));
    putTopic(out, topic);
    TopicMetadataCommand.putConfigs(out, topic.configs());
    return out.flip();
  }

  private static Topic readConfiguredTopic(ByteBuffer in) {
    Topic topic = readTopic(in);
    return topic.with(topic.settings(), TopicMetadataCommand.readConfigs(in));
  }

  static int topicBytes(Topic topic) {
    return WireFormat.stringBytes(topic.name())
        + WireFormat.PARTITION_BYTES
        + WireFormat.SETTINGS_BYTES;
  }

  static void putTopic(ByteBuffer out, Topic topic) {
    WireFormat.putString(out, topic.name());
    out.putLong(topic.topicId()).putInt(topic.partitionCount());
    WireFormat.putSettings(out, topic.settings());
  }

  static Topic readTopic(ByteBuffer in) {
    String name = WireFormat.readString(in);
    long topicId = WireFormat.readLong(in);
    int partitionCount = WireFormat.readInt(in);
    LogSettings settings = WireFormat.readSettings(in);
    try {
      return new Topic(name, topicId, partitionCount, settings);
    } catch (IllegalArgumentException e) {
      throw new MalformedEntryException(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Decodes a reply.
   *
   * @throws MalformedEntryException if the bytes are not a valid reply
   */
  static MetadataReply decode(ByteBuffer in) {
    byte type = WireFormat.readByte(in);
    return switch (type) {
      case CREATED -> new OfTopic(new Created(readConfiguredTopic(in)));
      case ALTERED -> new OfTopic(new Altered(readConfiguredTopic(in)));
      case DELETED -> new OfTopic(new Deleted(readConfiguredTopic(in)));
      case EXISTS -> new OfTopic(new TopicExists(readConfiguredTopic(in)));
      case UNKNOWN -> new OfTopic(new UnknownTopic(WireFormat.readString(in)));
      case LIMIT -> new OfTopic(new LimitExceeded(WireFormat.readLong(in)));
      case INVALID ->
          new OfTopic(new Invalid(WireFormat.readString(in), WireFormat.readString(in)));
      case PRODUCER_ID -> new ProducerId(WireFormat.readLong(in));
      case PLACED -> new OfPlacement(new PlacementOutcome.Done());
      case NOT_PLACED ->
          new OfPlacement(
              new PlacementOutcome.Invalid(WireFormat.readString(in), WireFormat.readString(in)));
      case MOVED -> new OfPlacement(new PlacementOutcome.Moved(PlacementWire.readIds(in)));
      case NOT_YET -> new OfPlacement(new PlacementOutcome.Busy(WireFormat.readLong(in)));
      case CATALOG -> new OfCatalog(CatalogCodec.readOutcome(in));
      case SECURITY -> new OfSecurity(SecurityCodec.readOutcome(in));
      default -> throw new MalformedEntryException("metadata reply type " + type);
    };
  }
}
