package dev.funes.cluster;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;

/**
 * The value of the catalog entry that marks a deleted topic, under its name, until its partitions
 * are known to be dropped.
 *
 * @param raftGroups those that had its partitions
 */
public record DeletedTopic(long topicId, List<RaftGroupId> raftGroups) {
  public static DeletedTopic of(Topic topic, Placement placement) {
    return new DeletedTopic(
        topic.topicId(), topic.partitions().map(placement::raftGroupOf).distinct().toList());
  }

  public static DeletedTopic of(CatalogEntry mark) {
    ByteBuffer in = ByteBuffer.wrap(mark.value());
    long topicId = in.getLong();
    return new DeletedTopic(
        topicId, BitSet.valueOf(in).stream().mapToObj(RaftGroupId::new).toList());
  }

  /** The topic id, and then one bit for each Raft group. */
  public byte[] encode() {
    BitSet groups = new BitSet();
    raftGroups.forEach(each -> groups.set(each.value()));
    byte[] bits = groups.toByteArray();
    return ByteBuffer.allocate(Long.BYTES + bits.length).putLong(topicId).put(bits).array();
  }
}
