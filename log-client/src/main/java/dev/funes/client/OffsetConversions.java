package dev.funes.client;

import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.proto.v1.HistoryEntry;
import dev.funes.proto.v1.OffsetTargets;
import dev.funes.proto.v1.ResetOffsetsRequest;
import dev.funes.proto.v1.ResetOffsetsResponse;
import java.util.Collection;
import java.util.List;

/** Converts committed offsets and their history to and from protobuf messages. */
final class OffsetConversions {
  private OffsetConversions() {}

  static FetchOffsetsRequest.Builder fetch(String group, Collection<String> topics) {
    return FetchOffsetsRequest.newBuilder().setGroup(group).addAllTopics(topics);
  }

  static FetchOffsetsRequest fetchAt(String group, OffsetsAt at, Collection<String> topics) {
    FetchOffsetsRequest.Builder request = fetch(group, topics);
    if (at instanceof OffsetsAt.Time time) {
      request.setTimestampMillis(time.millis());
    } else if (at instanceof OffsetsAt.Entry entry) {
      request.setHistoryId(entry.id());
    } else if (at instanceof OffsetsAt.Bookmark bookmark) {
      request.setBookmark(bookmark.name());
    } else {
      throw new IllegalArgumentException("unknown position: " + at);
    }
    return request.build();
  }

  static ResetOffsetsRequest reset(
      String group, Collection<ResetTopic> topics, ResetTo to, boolean dryRun) {
    ResetOffsetsRequest.Builder request =
        ResetOffsetsRequest.newBuilder().setGroup(group).setDryRun(dryRun);
    for (ResetTopic topic : topics) {
      request.addTopicsBuilder().setTopic(topic.topic()).addAllPartitions(topic.partitions());
    }
    if (to instanceof ResetTo.Start) {
      request.setStart(true);
    } else if (to instanceof ResetTo.End) {
      request.setEnd(true);
    } else if (to instanceof ResetTo.Offset exact) {
      request.setOffset(exact.offset());
    } else if (to instanceof ResetTo.Timestamp time) {
      request.setTimestampMillis(time.millis());
    } else if (to instanceof ResetTo.ShiftBy shift) {
      request.setShiftBy(shift.records());
    } else if (to instanceof ResetTo.Bookmark bookmark) {
      request.setBookmark(bookmark.name());
    } else if (to instanceof ResetTo.Targets given) {
      request.setTargets(targets(given.targets())).setCause(cause(given.cause()));
    } else if (to instanceof ResetTo.Undo) {
      request.setUndo(true);
    } else {
      throw new IllegalArgumentException("unknown position: " + to);
    }
    return request.build();
  }

  private static OffsetTargets targets(List<OffsetTarget> targets) {
    OffsetTargets.Builder message = OffsetTargets.newBuilder();
    for (OffsetTarget target : targets) {
      dev.funes.proto.v1.OffsetTarget.Builder one =
          message
              .addTargetsBuilder()
              .setTopic(target.partition().topic())
              .setPartition(target.partition().partition());
      if (target.offset() != null) {
        one.setOffset(target.offset());
      }
    }
    return message.build();
  }

  static ResetResult reset(ResetOffsetsResponse response) {
    return new ResetResult(
        response.getHistoryId(),
        response.getUndoneId(),
        response.getResetsList().stream().map(OffsetConversions::reset).toList());
  }

  private static ResetOffset reset(dev.funes.proto.v1.ResetOffset reset) {
    return new ResetOffset(
        new TopicPartition(reset.getTopic(), reset.getPartition()),
        reset.hasFromOffset() ? reset.getFromOffset() : null,
        reset.hasToOffset() ? reset.getToOffset() : null,
        reset.hasAskedOffset() ? reset.getAskedOffset() : null,
        reset.getLogStartOffset(),
        reset.getLogEndOffset());
  }

  static OffsetHistoryEntry entry(HistoryEntry entry) {
    return new OffsetHistoryEntry(
        entry.getId(),
        entry.getTimeMillis(),
        cause(entry.getCause()),
        entry.getMemberId(),
        entry.getUndoneId(),
        entry.getChangesList().stream().map(OffsetConversions::change).toList());
  }

  private static OffsetChange change(dev.funes.proto.v1.OffsetChange change) {
    return new OffsetChange(
        change.getTopic(),
        change.getPartition(),
        change.hasFromOffset() ? change.getFromOffset() : null,
        change.hasToOffset() ? change.getToOffset() : null);
  }

  static OffsetBookmark bookmark(dev.funes.proto.v1.Bookmark bookmark) {
    return new OffsetBookmark(
        bookmark.getName(),
        bookmark.getTimeMillis(),
        bookmark.getOffsetsList().stream().map(FromProto::committed).toList());
  }

  private static dev.funes.proto.v1.OffsetCause cause(OffsetCause cause) {
    return switch (cause) {
      case COMMIT -> dev.funes.proto.v1.OffsetCause.OFFSET_CAUSE_COMMIT;
      case RESET -> dev.funes.proto.v1.OffsetCause.OFFSET_CAUSE_RESET;
      case UNDO -> dev.funes.proto.v1.OffsetCause.OFFSET_CAUSE_UNDO;
      case IMPORT -> dev.funes.proto.v1.OffsetCause.OFFSET_CAUSE_IMPORT;
      case COPY -> dev.funes.proto.v1.OffsetCause.OFFSET_CAUSE_COPY;
      case DELETE -> dev.funes.proto.v1.OffsetCause.OFFSET_CAUSE_DELETE;
      case OTHER -> dev.funes.proto.v1.OffsetCause.OFFSET_CAUSE_UNSPECIFIED;
    };
  }

  private static OffsetCause cause(dev.funes.proto.v1.OffsetCause cause) {
    return switch (cause) {
      case OFFSET_CAUSE_COMMIT -> OffsetCause.COMMIT;
      case OFFSET_CAUSE_RESET -> OffsetCause.RESET;
      case OFFSET_CAUSE_UNDO -> OffsetCause.UNDO;
      case OFFSET_CAUSE_IMPORT -> OffsetCause.IMPORT;
      case OFFSET_CAUSE_COPY -> OffsetCause.COPY;
      case OFFSET_CAUSE_DELETE -> OffsetCause.DELETE;
      case OFFSET_CAUSE_UNSPECIFIED, UNRECOGNIZED -> OffsetCause.OTHER;
    };
  }
}
