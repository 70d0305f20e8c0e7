package dev.funes.broker.mirror;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.CatalogApi;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.InternalNames;
import dev.funes.broker.MirrorApi;
import dev.funes.broker.PrintableText;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogResult;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfigs;
import dev.funes.cluster.TopicName;
import dev.funes.proto.v1.ChangeMirrorRequest;
import dev.funes.proto.v1.ChangeMirrorRequest.Step;
import dev.funes.proto.v1.ChangeMirrorResponse;
import dev.funes.proto.v1.CopyShareGroupRequest;
import dev.funes.proto.v1.CopyShareGroupResponse;
import dev.funes.proto.v1.CreateMirrorRequest;
import dev.funes.proto.v1.CreateMirrorResponse;
import dev.funes.proto.v1.ListMirrorsRequest;
import dev.funes.proto.v1.ListMirrorsResponse;
import dev.funes.proto.v1.Mirror;
import dev.funes.proto.v1.MirrorOrigin;
import dev.funes.proto.v1.MirrorPromotion;
import dev.funes.proto.v1.MirrorReport;
import dev.funes.proto.v1.ReportMirrorsRequest;
import dev.funes.proto.v1.ReportMirrorsResponse;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Implements {@link MirrorApi} on the catalog. Thread-safe. */
public final class MirrorOperations implements MirrorApi {
  private static final int PAGE_MAX = 200;
  private static final int REPORTS_MAX = 100;
  private static final int SOURCE_LENGTH_MAX = 1_024;
  private static final int ERRORS_MAX = 5;
  private static final int ERROR_LENGTH_MAX = 500;
  private static final long RETRY_MILLIS = 20;

  private final CatalogApi catalog;
  private final Broker broker;
  private final InstantSource clock;

  public MirrorOperations(Broker broker, InstantSource clock) {
    this.catalog = broker.catalog();
    this.broker = broker;
    this.clock = clock;
  }

  /** The topic and its mark are one change, so no other writer can come between them. */
  @Override
  public CompletableFuture<CreateMirrorResponse> create(
      RequestContext context, CreateMirrorRequest request) {
    String topic = request.getTopic();
    MirrorOrigin origin = request.getOrigin();
    validate(topic, origin);
    Mirror mark =
        Mirror.newBuilder()
            .setOrigin(
                origin.toBuilder()
                    .setSource(PrintableText.of(origin.getSource(), SOURCE_LENGTH_MAX)))
            .setReport(MirrorReport.newBuilder().setTimeMillis(clock.millis()))
            .build();
    CatalogChange change =
        CatalogChange.NONE
            .createTopic(topic, origin.getStartOffsetsCount(), TopicConfigs.DEFAULT_SETTINGS)
            .put(
                CatalogKind.MIRROR.key(topic),
                CatalogChange.ABSENT,
                mark.toByteArray(),
                CatalogChange.CREATED_TOPIC,
                List.of());
    return catalog
        .change(change)
        .thenApply(
            _ -> CreateMirrorResponse.newBuilder().setMirror(existing(topic, origin)).build());
  }

  private Mirror existing(String topic, MirrorOrigin origin) {
    Catalog current = catalog.current();
    CatalogEntry mark = current.get(CatalogKind.MIRROR, topic);
    if (mark == null
        || !MirrorMarks.stored(mark).getOrigin().getSourceId().equals(origin.getSourceId())) {
      throw new BrokerException(
          BrokerErrors.of(
              ErrorCode.TOPIC_EXISTS,
              "topic " + topic + " exists, and is not a mirror of this source"));
    }
    return withFeatures(MirrorMarks.describe(current, mark, clock.millis()));
  }

  private Mirror withFeatures(Mirror mirror) {
    return mirror.toBuilder().setKeepsAges(true).build();
  }

  @Override
  public CompletableFuture<ListMirrorsResponse> list(
      RequestContext context, ListMirrorsRequest request) {
    return catalog
        .sync()
        .thenApply(current -> {
          List<Mirror> found =
              (request.getPromoted()
                      ? MirrorMarks.promoted(current)
                      : MirrorMarks.all(current, clock.millis()))
                  .filter(each -> each.getTopic().compareTo(request.getAfterTopic()) > 0)
                  .filter(each ->
                      broker
                          .authorizer()
                          .allows(context, Operation.DESCRIBE, Resource.topic(each.getTopic())))
                  .limit(PAGE_MAX + 1)
                  .map(this::withFeatures)
                  .toList();
          return ListMirrorsResponse.newBuilder()
              .addAllMirrors(found.subList(0, Math.min(found.size(), PAGE_MAX)))
              .setMore(found.size() > PAGE_MAX)
              .build();
        });
  }

  @Override
  public CompletableFuture<ReportMirrorsResponse> report(
      RequestContext context, ReportMirrorsRequest request) {
    require(
        request.getReportsCount() <= REPORTS_MAX,
        "reports",
        "must have at most " + REPORTS_MAX + " entries");
    require(
        request.getReportsList().stream()
            .allMatch(each -> each.getLag() >= 0 && each.getStoppedPartitions() >= 0),
        "reports",
        "must have no negative lag or count");
    return catalog
        .sync()
        .thenCompose(current -> {
          CatalogChange change = CatalogChange.NONE;
          for (MirrorReport report : request.getReportsList()) {
            CatalogEntry mark = MirrorMarks.find(current, report.getTopic(), report.getTopicId());
            if (mark != null) {
              change =
                  change.put(
                      CatalogKind.MIRROR_REPORT.key(mark.name()),
                      CatalogChange.ANY,
                      stored(report),
                      0,
                      List.of(mark.key()));
            }
          }
          return commit(change);
        })
        .thenApply(_ -> ReportMirrorsResponse.getDefaultInstance());
  }

  private byte[] stored(MirrorReport report) {
    return MirrorReport.newBuilder()
        .setLag(report.getLag())
        .setStoppedPartitions(report.getStoppedPartitions())
        .addAllErrors(
            report.getErrorsList().stream()
                .limit(ERRORS_MAX)
                .map(error -> PrintableText.of(error, ERROR_LENGTH_MAX))
                .toList())
        .setTimeMillis(clock.millis())
        .build()
        .toByteArray();
  }

  @Override
  public CompletableFuture<ChangeMirrorResponse> change(
      RequestContext context, ChangeMirrorRequest request) {
    requireName(request.getTopic());
    return catalog
        .sync()
        .thenCompose(current -> commit(changeOf(current, request)))
        .thenApply(_ -> ChangeMirrorResponse.getDefaultInstance());
  }

  private CatalogChange changeOf(Catalog current, ChangeMirrorRequest request) {
    if (request.getStep() == Step.RELEASE
        && current.get(CatalogKind.MIRROR, request.getTopic()) == null) {
      return CatalogChange.NONE;
    }
    MirrorMarks.requireMirror(current, request.getTopic(), request.getTopicId(), true);
    CatalogEntry mark = Objects.requireNonNull(current.get(CatalogKind.MIRROR, request.getTopic()));
    return switch (request.getStep()) {
      case FENCE, UNFENCE ->
          CatalogChange.NONE.put(
              mark.key(),
              mark.version(),
              MirrorMarks.stored(mark).toBuilder()
                  .setFenced(request.getStep() == Step.FENCE)
                  .build()
                  .toByteArray());
      case RELEASE -> release(mark, request.getPromotion());
      case STEP_UNSPECIFIED, UNRECOGNIZED ->
          throw new BrokerException(
              BrokerErrors.invalid("step", "step must be FENCE, UNFENCE or RELEASE"));
    };
  }

  private CatalogChange release(CatalogEntry mark, MirrorPromotion promotion) {
    Topic topic = broker.view().topic(mark.topicId());
    require(
        (topic == null || promotion.getEndOffsetsCount() <= topic.partitionCount())
            && promotion.getEndOffsetsList().stream().allMatch(offset -> offset >= 0),
        "promotion.end_offsets",
        "must have at most one offset of 0 or more for each partition");
    CatalogChange change = CatalogChange.NONE.delete(mark.key(), mark.version());

    Mirror former =
        Mirror.newBuilder()
            .setOrigin(MirrorMarks.stored(mark).getOrigin().toBuilder().clearStartOffsets())
            .setPromotion(
                MirrorPromotion.newBuilder().addAllEndOffsets(promotion.getEndOffsetsList()))
            .build();
    return change.put(
        CatalogKind.PROMOTION.key(mark.name()),
        CatalogChange.ANY,
        former.toByteArray(),
        mark.topicId(),
        List.of());
  }

  @Override
  public CompletableFuture<CopyShareGroupResponse> copyShareGroup(
      RequestContext context, CopyShareGroupRequest request) {
    requireName(request.getTopic());
    return catalog
        .sync()
        .thenCompose(_ -> new ShareGroupCopy(broker, context, request).run())
        .thenApply(_ -> CopyShareGroupResponse.getDefaultInstance());
  }

  private CompletableFuture<Void> commit(CatalogChange change) {
    if (change.steps().isEmpty()) {
      return CompletableFuture.allOf();
    }
    return catalog
        .change(change)
        .thenAccept(result -> {
          if (result instanceof CatalogResult.Conflict) {
            throw new BrokerException(
                BrokerErrors.retry("another request changed the mirror", RETRY_MILLIS));
          }
        });
  }

  private static void validate(String topic, MirrorOrigin origin) {
    requireName(topic);
    require(
        !topic.startsWith(InternalNames.TOPIC_PREFIX) && !ResourceNames.isSubscribed(topic),
        "topic",
        topic + " is written by the nodes, and cannot be a mirror");
    require(
        origin.getSource().length() <= SOURCE_LENGTH_MAX,
        "origin.source",
        "must have at most " + SOURCE_LENGTH_MAX + " characters");
    require(
        !origin.getSourceId().isEmpty() && origin.getSourceId().length() <= SOURCE_LENGTH_MAX,
        "origin.source_id",
        "must have 1 to " + SOURCE_LENGTH_MAX + " characters");
    require(
        origin.getStartOffsetsCount() > 0
            && origin.getStartOffsetsList().stream().allMatch(offset -> offset >= 0),
        "origin.start_offsets",
        "must have an offset of 0 or more for each partition");
  }

  private static void requireName(String topic) {
    String problem = TopicName.problem(topic);
    if (problem != null) {
      throw new BrokerException(BrokerErrors.invalid("topic", problem));
    }
  }

  private static void require(boolean holds, String field, String rule) {
    if (!holds) {
      throw new BrokerException(BrokerErrors.invalid(field, field + " " + rule));
    }
  }
}
