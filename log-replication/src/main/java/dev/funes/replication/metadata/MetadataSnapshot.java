package dev.funes.replication.metadata;

import dev.funes.cluster.AppliedLevel;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionMoves;
import dev.funes.cluster.Placement;
import dev.funes.cluster.Topic;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.command.MalformedEntryException;
import dev.funes.replication.command.UnknownCommandException;
import dev.funes.replication.command.WireFormat;
import dev.funes.replication.disk.DirectoryOperations;
import dev.funes.replication.security.AccountCodec;
import dev.funes.replication.security.ProducerOwners;
import dev.funes.replication.security.RoleCodec;
import dev.funes.replication.security.SecurityCodec;
import dev.funes.security.SecurityView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the metadata Raft group has applied up to one Raft index, in one small file:
 * {@code [version:u8][crc32c of what follows:i32]} and the fields in their order.
 *
 * <p>Sections follow up to the end of the file, {@code [tag:u8][body]} each. A section that would
 * be empty is omitted. Versions 1 and 2, which have no sections, and version 3, which has fewer
 * kinds, are only read.
 *
 * @param placement null if it is not stored yet
 */
record MetadataSnapshot(
    TermIndexed at,
    long timeMillis,
    long viewVersion,
    long lastTopicId,
    long nextProducerId,
    Collection<Topic> topics,
    @Nullable Placement placement,
    ClusterMembers members,
    int featureLevel,
    SecurityView security,
    ProducerOwners producerOwners,
    Catalog catalog) {

  static final String FILE = "metadata";

  private static final byte VERSION = 4;
  private static final byte FIRST_VERSION_WITH_SECTIONS = 3;

  /** This version took the placement from the configuration. */
  private static final byte VERSION_WITHOUT_PLACEMENT = 1;

  /** The section {@code [level:i32]}. */
  private static final byte SECTION_FEATURE_LEVEL = 1;

  /** The section with the configs of every topic, in the order of the topics. */
  private static final byte SECTION_TOPIC_CONFIGS = 2;

  /** The section with the users, access rules and quotas. */
  private static final byte SECTION_SECURITY = 3;

  private static final byte SECTION_PRODUCER_OWNERS = 4;
  private static final byte SECTION_CATALOG = 5;

  /** Follows the security section. */
  private static final byte SECTION_ACCESS_KEYS = 6;

  /** The section of {@link GrowthWire}. */
  private static final byte SECTION_GROWTH = 7;

  /** The UUID of the cluster. */
  private static final byte SECTION_UUID = 8;

  /** The section of {@link AccountCodec}. It follows the security section. */
  private static final byte SECTION_ACCOUNTS = 9;

  /** The section of {@link MoveWire}. It follows that of {@link GrowthWire}. */
  private static final byte SECTION_MOVES = 10;

  /** The flag {@link Topic#mayHaveGrown} of every topic, in their order. */
  private static final byte SECTION_GROWN_TOPICS = 11;

  /** The section of {@link RoleCodec}. It follows the security section. */
  private static final byte SECTION_ROLES = 12;

  private static final int HEADER_BYTES = Byte.BYTES + Integer.BYTES;
  private static final int TOPIC_BYTES_MIN =
      Short.BYTES + WireFormat.PARTITION_BYTES + WireFormat.SETTINGS_BYTES;

  MetadataSnapshot {
    topics = List.copyOf(topics);
  }

  /**
   * @param configured applies if the snapshot has no placement
   */
  ClusterView view(Placement configured) {
    Placement placed = placement == null ? configured : placement;
    return ClusterView.of(
        placed, members, topics, lastTopicId, viewVersion, featureLevel, security);
  }

  /** Replaces the file atomically: a crash leaves either the old or the new snapshot. */
  void write(Path directory) throws IOException {
    Path temporary = directory.resolve(FILE + ".tmp");
    // A replica that joined while the node was running has no directory yet.
    DirectoryOperations.createDirectories(directory);
    try (FileChannel channel =
        FileChannel.open(
            temporary,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      ByteBuffer bytes = encode();
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      // Fsync before the rename, so that the name never refers to a partial file.
      channel.force(true);
    } catch (IOException e) {
      throw new IOException("cannot write " + temporary + ": " + e.getMessage(), e);
    }
    DirectoryOperations.move(temporary, directory.resolve(FILE));
  }

  /**
   * Reads the snapshot in a directory, or returns null if there is none.
   *
   * @throws IOException with the file's name, if it is corrupt
   */
  static @Nullable MetadataSnapshot read(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    Files.deleteIfExists(directory.resolve(FILE + ".tmp"));
    return Files.exists(file) ? decode(Files.readAllBytes(file), file) : null;
  }

  /** Decodes the bytes of a file. Throws an IOException with its name if they are corrupt. */
  static MetadataSnapshot decode(byte[] bytes, Path file) throws IOException {
    try {
      return decode(ByteBuffer.wrap(bytes));
    } catch (MalformedEntryException | IllegalArgumentException e) {
      throw new CorruptSnapshotException(file, e);
    } catch (UnknownCommandException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  ByteBuffer encode() {
    int size = HEADER_BYTES + 6 * Long.BYTES + Integer.BYTES;
    for (Topic topic : topics) {
      size += MetadataReply.topicBytes(topic);
    }
    size += Byte.BYTES + PlacementWire.membersBytes(members);
    if (placement != null) {
      size += PlacementWire.placementBytes(placement);
    }
    size += Byte.BYTES + Integer.BYTES;
    boolean hasConfigs = topics.stream().anyMatch(each -> !each.configs().isEmpty());
    if (hasConfigs) {
      size += Byte.BYTES;
      size +=
          topics.stream().mapToInt(each -> TopicMetadataCommand.configsBytes(each.configs())).sum();
    }
    SortedMap<Byte, ByteBuffer> sections = new TreeMap<>();
    if (!security.equals(SecurityView.EMPTY)) {
      sections.put(SECTION_SECURITY, SecurityCodec.encode(security));
    }
    if (!security.accessKeys().isEmpty()) {
      sections.put(SECTION_ACCESS_KEYS, SecurityCodec.encodeAccessKeys(security.accessKeys()));
    }
    ByteBuffer accounts = AccountCodec.encodeAccounts(security);
    if (accounts != null) {
      sections.put(SECTION_ACCOUNTS, accounts);
    }
    if (security.roles().size() > 0) {
      sections.put(SECTION_ROLES, RoleCodec.encode(security.roles()));
    }
    if (!producerOwners.isEmpty()) {
      sections.put(SECTION_PRODUCER_OWNERS, producerOwners.encode());
    }
    if (catalog.version() > 0) {
      sections.put(SECTION_CATALOG, CatalogCodec.encode(catalog));
    }
    if (placement != null && GrowthWire.isNeeded(placement)) {
      sections.put(SECTION_GROWTH, GrowthWire.encode(placement));
    }
    if (placement != null && !placement.moves().equals(PartitionMoves.NONE)) {
      sections.put(SECTION_MOVES, MoveWire.encode(placement.moves()));
    }
    if (topics.stream().anyMatch(Topic::mayHaveGrown)) {
      ByteBuffer flags = ByteBuffer.allocate(topics.size());
      topics.forEach(topic -> flags.put((byte) (topic.mayHaveGrown() ? 1 : 0)));
      sections.put(SECTION_GROWN_TOPICS, flags.flip());
    }
    if (!members.uuid().isEmpty()) {
      ByteBuffer body = ByteBuffer.allocate(WireFormat.stringBytes(members.uuid()));
      WireFormat.putString(body, members.uuid());
      sections.put(SECTION_UUID, body.flip());
    }
    size += sections.values().stream().mapToInt(body -> Byte.BYTES + body.remaining()).sum();
    ByteBuffer out = ByteBuffer.allocate(size).position(HEADER_BYTES);
    out.putLong(at.term()).putLong(at.index()).putLong(timeMillis);
    out.putLong(viewVersion).putLong(lastTopicId).putLong(nextProducerId);
    out.putInt(topics.size());
    topics.forEach(topic -> MetadataReply.putTopic(out, topic));
    PlacementWire.putMembers(out, members);
    out.put((byte) (placement == null ? 0 : 1));
    if (placement != null) {
      PlacementWire.putPlacement(out, placement);
    }
    out.put(SECTION_FEATURE_LEVEL).putInt(featureLevel);
    if (hasConfigs) {
      out.put(SECTION_TOPIC_CONFIGS);
      topics.forEach(topic -> TopicMetadataCommand.putConfigs(out, topic.configs()));
    }
    sections.forEach((tag, body) -> out.put(tag).put(body));
    return out.flip().put(0, VERSION).putInt(Byte.BYTES, checksum(out));
  }

  /**
   * Copies the producer owners, which apply changes in place. The other parts are immutable, and a
   * backup pauses writes during this call.
   */
  MetadataSnapshot detached() {
    return new MetadataSnapshot(
        at,
        timeMillis,
        viewVersion,
        lastTopicId,
        nextProducerId,
        topics,
        placement,
        members,
        featureLevel,
        security,
        ProducerOwners.read(producerOwners.encode()),
        catalog);
  }

  static MetadataSnapshot decode(ByteBuffer in) {
    byte version = WireFormat.readByte(in);
    if (version < VERSION_WITHOUT_PLACEMENT || version > VERSION) {
      throw new UnknownCommandException(
          "version", version, "versions %d to %d".formatted(VERSION_WITHOUT_PLACEMENT, VERSION));
    }
    int expected = WireFormat.readInt(in);
    if (checksum(in) != expected) {
      throw new MalformedEntryException("checksum mismatch");
    }
    long term = WireFormat.readLong(in);
    long index = WireFormat.readLong(in);
    long timeMillis = WireFormat.readLong(in);
    long viewVersion = WireFormat.readLong(in);
    long lastTopicId = WireFormat.readLong(in);
    long nextProducerId = WireFormat.readLong(in);
    int count = WireFormat.readCount(in, TOPIC_BYTES_MIN);
    List<Topic> topics = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      topics.add(MetadataReply.readTopic(in));
    }
    ClusterMembers members = ClusterMembers.NONE;
    Placement placement = null;
    if (version != VERSION_WITHOUT_PLACEMENT) {
      members = PlacementWire.readMembers(in);
      placement = WireFormat.readFlag(in) ? PlacementWire.readPlacement(in) : null;
    }
    int featureLevel = AppliedLevel.NONE;
    SecurityView security = SecurityView.EMPTY;
    ProducerOwners producerOwners = new ProducerOwners();
    Catalog catalog = Catalog.EMPTY;
    while (version >= FIRST_VERSION_WITH_SECTIONS && in.hasRemaining()) {
      byte tag = WireFormat.readByte(in);
      switch (tag) {
        case SECTION_FEATURE_LEVEL -> featureLevel = PlacementWire.readFeatureLevel(in);
        case SECTION_TOPIC_CONFIGS ->
            topics.replaceAll(
                topic -> topic.with(topic.settings(), TopicMetadataCommand.readConfigs(in)));
        case SECTION_GROWN_TOPICS ->
            topics.replaceAll(topic -> WireFormat.readFlag(in) ? topic.asGrown() : topic);
        case SECTION_SECURITY -> security = SecurityCodec.readView(in);
        case SECTION_PRODUCER_OWNERS -> producerOwners = ProducerOwners.read(in);
        case SECTION_ACCESS_KEYS ->
            security = security.withAccessKeys(SecurityCodec.readAccessKeys(in));
        case SECTION_ACCOUNTS -> security = AccountCodec.readAccounts(in, security);
        case SECTION_ROLES -> security = security.withRoles(RoleCodec.readRoles(in));
        case SECTION_CATALOG -> catalog = CatalogCodec.readCatalog(in);
        case SECTION_UUID -> members = members.withUuid(WireFormat.readString(in));
        case SECTION_GROWTH, SECTION_MOVES -> {
          if (placement == null) {
            throw new MalformedEntryException("partitions are placed, but Raft groups are not");
          }
          placement =
              tag == SECTION_GROWTH
                  ? GrowthWire.read(in, placement)
                  : placement.withPartitions(
                      placement.partitions().withMoves(MoveWire.readMoves(in)));
        }
        default ->
            throw new UnknownCommandException("section", tag, "sections 1 to " + SECTION_ROLES);
      }
    }
    WireFormat.readEnd(in);
    return new MetadataSnapshot(
        new TermIndexed(term, index),
        timeMillis,
        viewVersion,
        lastTopicId,
        nextProducerId,
        topics,
        placement,
        members,
        featureLevel,
        security,
        producerOwners,
        catalog);
  }

  private static int checksum(ByteBuffer file) {
    CRC32C crc = new CRC32C();
    crc.update(file.duplicate().position(HEADER_BYTES));
    return (int) crc.getValue();
  }
}
