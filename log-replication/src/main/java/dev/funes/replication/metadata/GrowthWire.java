package dev.funes.replication.metadata;

import dev.funes.cluster.PartitionPlacement;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupGrowth;
import dev.funes.replication.command.WireFormat;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The parts of a placement that record its growth: {@code [hashed
 * count:i32][target:i32][founding:u8][topics:i32]}, and for each topic {@code [topic
 * id:i64][partitions:i32]} and a {@code [raft group:i16]} for each partition.
 */
final class GrowthWire {
  private static final int TOPIC_BYTES_MIN = Long.BYTES + Integer.BYTES;

  private GrowthWire() {}

  /** False if {@link PlacementWire} covers the whole placement. */
  static boolean isNeeded(Placement placement) {
    return !placement.growth().equals(RaftGroupGrowth.NONE)
        || !placement
            .partitions()
            .equals(PartitionPlacement.hashed(placement.dataRaftGroupCount()));
  }

  static ByteBuffer encode(Placement placement) {
    PartitionPlacement partitions = placement.partitions();
    List<Long> topicIds = partitions.storedTopicIds();
    int bytes = 3 * Integer.BYTES + Byte.BYTES;
    for (long topicId : topicIds) {
      bytes += TOPIC_BYTES_MIN + Short.BYTES * partitions.storedRaftGroups(topicId).length;
    }
    ByteBuffer out = ByteBuffer.allocate(bytes).putInt(partitions.hashedCount());
    out.putInt(placement.growth().target()).put((byte) (placement.growth().founding() ? 1 : 0));
    out.putInt(topicIds.size());
    for (long topicId : topicIds) {
      int[] raftGroups = partitions.storedRaftGroups(topicId);
      out.putLong(topicId).putInt(raftGroups.length);
      for (int raftGroup : raftGroups) {
        out.putShort((short) raftGroup);
      }
    }
    return out.flip();
  }

  /** Completes a placement that {@link PlacementWire} has read. */
  static Placement read(ByteBuffer in, Placement placement) {
    int hashedCount = WireFormat.readInt(in);
    RaftGroupGrowth growth = new RaftGroupGrowth(WireFormat.readInt(in), WireFormat.readFlag(in));
    Map<Long, int[]> stored = new HashMap<>();
    for (int left = WireFormat.readCount(in, TOPIC_BYTES_MIN); left > 0; left--) {
      long topicId = WireFormat.readLong(in);
      int[] raftGroups = new int[WireFormat.readCount(in, Short.BYTES)];
      for (int i = 0; i < raftGroups.length; i++) {
        raftGroups[i] = in.getShort();
      }
      stored.put(topicId, raftGroups);
    }
    return placement
        .withPartitions(PartitionPlacement.of(hashedCount, stored))
        .withGrowth(placement.dataReplicas(), growth);
  }
}
