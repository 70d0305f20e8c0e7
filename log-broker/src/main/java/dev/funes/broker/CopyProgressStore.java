package dev.funes.broker;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogResult;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.AccessCopyProgressRequest;
import dev.funes.proto.v1.AccessCopyProgressResponse;
import dev.funes.proto.v1.CopyProgress;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Keeps the progress of replays into topics in the catalog; {@code mirror.proto} describes it.
 * Thread-safe.
 */
public record CopyProgressStore(Broker broker) {
  private static final Pattern ID = Pattern.compile("[a-zA-Z0-9._-]{1,100}");
  private static final int COPIES_MAX = 64;
  private static final int BYTES_MAX = 32 << 10;

  public CompletableFuture<AccessCopyProgressResponse> access(
      RequestContext context, AccessCopyProgressRequest request) {
    return broker
        .authorizer()
        .require(context, Operation.WRITE, Resource.topic(request.getTopic()))
        .thenCompose(_ -> broker.catalog().sync())
        .thenCompose(catalog -> {
          check(request);
          return request.hasProgress()
              ? store(catalog, request)
              : CompletableFuture.completedFuture(read(catalog, request));
        });
  }

  private void check(AccessCopyProgressRequest request) {
    Topic topic = broker.view().topic(request.getTopic());
    if (topic == null || topic.topicId() != request.getTopicId()) {
      throw new BrokerException(BrokerErrors.unknownTopic(request.getTopic()));
    }
    require(
        ID.matcher(request.getCopyId()).matches(),
        "copy_id",
        "copy_id must be 1 to 100 characters of [a-zA-Z0-9._-]");
    require(
        request.getProgress().getSerializedSize() <= BYTES_MAX,
        "progress",
        "progress must have at most " + BYTES_MAX + " bytes");
    require(
        broker.view().featureLevel() >= FeatureLevel.COPY_PROGRESS,
        "feature_level",
        "storing the progress of a copy requires 'funes cluster upgrade'");
  }

  private static AccessCopyProgressResponse read(
      Catalog catalog, AccessCopyProgressRequest request) {
    CatalogEntry entry = catalog.get(CatalogKind.COPY_PROGRESS, name(request));
    try {
      return entry == null
          ? AccessCopyProgressResponse.getDefaultInstance()
          : AccessCopyProgressResponse.newBuilder()
              .setProgress(CopyProgress.parseFrom(entry.value()))
              .build();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("expected the progress of the copy " + name(request), e);
    }
  }

  private CompletableFuture<AccessCopyProgressResponse> store(
      Catalog catalog, AccessCopyProgressRequest request) {
    CatalogKey key = CatalogKind.COPY_PROGRESS.key(name(request));
    List<CatalogEntry> oldest =
        catalog.scan(CatalogKind.COPY_PROGRESS, request.getTopicId() + "/").stream()
            .filter(each -> !each.key().equals(key))
            .sorted(Comparator.comparingLong(CatalogEntry::version).reversed())
            .skip(COPIES_MAX - 1)
            .toList();
    CatalogChange change = CatalogChange.NONE;
    for (CatalogEntry each : oldest) {
      change = change.delete(each.key(), CatalogChange.ANY);
    }
    return broker
        .catalog()
        .change(
            change.put(
                key,
                CatalogChange.ANY,
                request.getProgress().toByteArray(),
                request.getTopicId(),
                List.of()))
        .thenApply(result -> {
          if (!(result instanceof CatalogResult.Changed)) {
            throw new BrokerException(
                BrokerErrors.unavailable("the progress of the copy could not be stored"));
          }
          return AccessCopyProgressResponse.newBuilder().setProgress(request.getProgress()).build();
        });
  }

  private static String name(AccessCopyProgressRequest request) {
    return request.getTopicId() + "/" + request.getCopyId();
  }

  private static void require(boolean holds, String field, String message) {
    if (!holds) {
      throw new BrokerException(BrokerErrors.invalid(field, message));
    }
  }
}
