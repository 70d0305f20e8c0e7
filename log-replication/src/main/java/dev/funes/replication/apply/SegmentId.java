package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;

/** Identifies a segment by its partition and base offset. */
public record SegmentId(PartitionId partition, long baseOffset) {}
