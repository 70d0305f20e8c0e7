package dev.funes.replication.tier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionTier;
import dev.funes.log.RemoteSegment;
import dev.funes.replication.command.TierCommandCodec;
import dev.funes.state.RowChanges;
import dev.funes.state.RowReader;
import dev.funes.state.StateTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The tiers of a Raft group in its keyed state. The empty key holds the namespace, {@code
 * [topic:i64][partition:i32]} a partition's log start offset, and that followed by {@code
 * [baseOffset:i64]} one of its segments.
 */
public final class TierRows {
  private static final byte[] NAMESPACE = {};
  private static final int PARTITION_BYTES = Long.BYTES + Integer.BYTES;

  private TierRows() {}

  /** Returns null until the first upload is due. */
  public static @Nullable String namespace(RowReader rows) {
    return text(rows.get(StateTable.TIER, NAMESPACE));
  }

  public static @Nullable String namespace(RowChanges rows) {
    return text(rows.get(StateTable.TIER, NAMESPACE));
  }

  public static void setNamespace(RowChanges rows, String namespace) {
    rows.put(StateTable.TIER, NAMESPACE, namespace.getBytes(UTF_8));
  }

  /** Lets the leader choose a new namespace. No tier may have segments. */
  public static void clearNamespace(RowChanges rows) {
    rows.delete(StateTable.TIER, NAMESPACE);
  }

  public static boolean hasTier(RowChanges rows, PartitionId id) {
    return rows.get(StateTable.TIER, key(id)) != null;
  }

  /** Returns the tiers that have segments. */
  public static Map<PartitionId, PartitionTier> read(RowReader rows) {
    return read(rows, NAMESPACE);
  }

  public static PartitionTier read(RowReader rows, PartitionId id) {
    return read(rows, key(id)).getOrDefault(id, PartitionTier.EMPTY);
  }

  private static Map<PartitionId, PartitionTier> read(RowReader rows, byte[] prefix) {
    Map<PartitionId, PartitionTier> tiers = new TreeMap<>();
    String namespace = namespace(rows);
    if (namespace == null) {
      return tiers;
    }
    Map<PartitionId, Long> starts = new HashMap<>();
    Map<PartitionId, List<RemoteSegment>> segments = new HashMap<>();
    rows.scan(
        StateTable.TIER,
        prefix,
        (key, value) -> {
          if (key.length >= PARTITION_BYTES) {
            ByteBuffer in = ByteBuffer.wrap(key);
            PartitionId id = new PartitionId(in.getLong(), in.getInt());
            if (in.hasRemaining()) {
              segments
                  .computeIfAbsent(id, _ -> new ArrayList<>())
                  .add(TierCommandCodec.readSegment(ByteBuffer.wrap(value)));
            } else {
              starts.put(id, ByteBuffer.wrap(value).getLong());
            }
          }
          return true;
        });
    segments.forEach((id, list) ->
        tiers.put(
            id,
            new PartitionTier(
                TierKeys.partition(namespace, id), requireNonNull(starts.get(id)), list)));
    return tiers;
  }

  /** Stores the last segment of a tier. */
  public static void addLast(RowChanges rows, PartitionId id, PartitionTier tier) {
    RemoteSegment segment = tier.segments().getLast();
    rows.put(StateTable.TIER, key(id, segment.baseOffset()), encode(segment));
    putStart(rows, id, tier);
  }

  /** Returns the value of one of a tier's rows as another Raft group stores it after a move. */
  public static byte[] inherited(PartitionTier tier, byte[] key, byte[] value) {
    if (key.length == PARTITION_BYTES) {
      return value;
    }
    RemoteSegment segment = TierCommandCodec.readSegment(ByteBuffer.wrap(value));
    return encode(segment.withName(tier.key(segment)));
  }

  /** For a restore, which copies all objects into the Raft group's own namespace. */
  public static void adoptInherited(RowReader rows, RowChanges changes) {
    read(rows)
        .forEach((id, tier) ->
            tier.segments().stream()
                .filter(RemoteSegment::isInherited)
                .map(segment -> segment.withName(TierKeys.adoptedName(segment)))
                .forEach(segment ->
                    changes.put(StateTable.TIER, key(id, segment.baseOffset()), encode(segment))));
  }

  private static byte[] encode(RemoteSegment segment) {
    ByteBuffer value = ByteBuffer.allocate(TierCommandCodec.sizeBytes(segment));
    TierCommandCodec.putSegment(value, segment);
    return value.array();
  }

  /** Deletes what precedes a tier, or everything if it is empty. */
  public static void keepOnly(RowChanges rows, PartitionId id, PartitionTier tier) {
    if (tier.isEmpty()) {
      rows.deletePrefix(StateTable.TIER, key(id));
    } else {
      rows.deleteRange(StateTable.TIER, key(id), key(id, tier.segments().getFirst().baseOffset()));
      putStart(rows, id, tier);
    }
  }

  private static void putStart(RowChanges rows, PartitionId id, PartitionTier tier) {
    rows.put(
        StateTable.TIER,
        key(id),
        ByteBuffer.allocate(Long.BYTES).putLong(tier.startOffset()).array());
  }

  private static byte[] key(PartitionId id) {
    return ByteBuffer.allocate(PARTITION_BYTES)
        .putLong(id.topicId())
        .putInt(id.partition())
        .array();
  }

  private static byte[] key(PartitionId id, long baseOffset) {
    return ByteBuffer.allocate(PARTITION_BYTES + Long.BYTES)
        .put(key(id))
        .putLong(baseOffset)
        .array();
  }

  private static @Nullable String text(byte @Nullable [] value) {
    return value == null ? null : new String(value, UTF_8);
  }
}
