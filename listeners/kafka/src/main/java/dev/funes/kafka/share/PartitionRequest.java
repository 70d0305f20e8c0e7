package dev.funes.kafka.share;

import java.util.List;
import org.apache.kafka.common.Uuid;

/** A partition that a ShareFetch or ShareAcknowledge request names, with its acknowledgements. */
record PartitionRequest(Uuid topicId, int index, List<ShareAcknowledgement> batches) {}
