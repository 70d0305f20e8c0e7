package dev.funes.broker.mirror;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.Mirror;
import dev.funes.proto.v1.MirrorReport;
import dev.funes.proto.v1.MirrorState;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the catalog entries of mirrors. The checks throw {@link BrokerException}. */
public final class MirrorMarks {
  private static final long INACTIVE_MILLIS = 60_000;

  private MirrorMarks() {}

  public static void requireWritable(Catalog catalog, Topic topic) {
    if (catalog.get(CatalogKind.MIRROR, topic.name()) != null) {
      throw rejection(topic.name(), "is a mirror, and is read-only until 'funes mirror promote'");
    }
  }

  /** Rejects a topic whose partition count follows a source. */
  public static void requireOwnPartitions(Catalog catalog, Topic topic) {
    if (catalog.get(CatalogKind.MIRROR, topic.name()) != null) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "partition_count",
              "cannot add partitions to topic %s: it is a mirror, and keys would move to other partitions than in its source; add them there, or promote it first"
                  .formatted(topic.name())));
    }
  }

  /** Checks that a copier may write to the topic. */
  public static void requireMirror(
      Catalog catalog, String topic, long topicId, boolean mayBeFenced) {
    CatalogEntry mark = find(catalog, topic, topicId);
    if (mark == null) {
      throw rejection(topic, "is not a mirror; it may have been promoted or re-created");
    }
    if (!mayBeFenced && stored(mark).getFenced()) {
      throw rejection(topic, "is being promoted");
    }
  }

  /** Returns all mirrors, sorted by topic. */
  public static Stream<Mirror> all(Catalog catalog, long nowMillis) {
    return catalog.scan(CatalogKind.MIRROR, "").stream()
        .map(mark -> describe(catalog, mark, nowMillis));
  }

  /** Returns the former mirrors, sorted by topic. */
  static Stream<Mirror> promoted(Catalog catalog) {
    return catalog.scan(CatalogKind.PROMOTION, "").stream()
        .map(entry ->
            stored(entry).toBuilder().setTopic(entry.name()).setTopicId(entry.topicId()).build());
  }

  static @Nullable CatalogEntry find(Catalog catalog, String topic, long topicId) {
    CatalogEntry mark = catalog.get(CatalogKind.MIRROR, topic);
    return mark != null && mark.topicId() == topicId ? mark : null;
  }

  static Mirror describe(Catalog catalog, CatalogEntry mark, long nowMillis) {
    Mirror.Builder mirror =
        stored(mark).toBuilder().setTopic(mark.name()).setTopicId(mark.topicId());
    CatalogEntry report = catalog.get(CatalogKind.MIRROR_REPORT, mark.name());
    if (report != null) {
      mirror.setReport(parse(MirrorReport.parser(), report));
    }
    return mirror.setState(state(mirror.getFenced(), mirror.getReport(), nowMillis)).build();
  }

  static Mirror stored(CatalogEntry mark) {
    return parse(Mirror.parser(), mark);
  }

  private static MirrorState state(boolean fenced, MirrorReport report, long nowMillis) {
    if (fenced) {
      return MirrorState.MIRROR_STATE_FENCED;
    }
    if (report.getStoppedPartitions() > 0) {
      return MirrorState.MIRROR_STATE_STOPPED;
    }
    return nowMillis - report.getTimeMillis() > INACTIVE_MILLIS
        ? MirrorState.MIRROR_STATE_INACTIVE
        : MirrorState.MIRROR_STATE_COPYING;
  }

  private static <T> T parse(Parser<T> parser, CatalogEntry entry) {
    try {
      return parser.parseFrom(entry.value());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot read the catalog entry " + entry.key(), e);
    }
  }

  private static BrokerException rejection(String topic, String reason) {
    return new BrokerException(BrokerErrors.invalid("mirror", "topic " + topic + " " + reason));
  }
}
