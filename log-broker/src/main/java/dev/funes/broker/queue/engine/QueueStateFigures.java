package dev.funes.broker.queue.engine;

import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueuePartition;
import java.util.List;

/**
 * The state of a queue's partitions in one Raft group.
 *
 * @param consumerCount 0 unless the Raft group has partition 0, so that sums count a consumer once
 */
public record QueueStateFigures(
    Queue queue, RaftGroupId raftGroup, List<QueuePartition> partitions, int consumerCount) {}
