package dev.funes.broker.access;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.OffsetApi;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.DeleteOffsetsRequest;
import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.proto.v1.ListBookmarksRequest;
import dev.funes.proto.v1.PutBookmarkRequest;
import dev.funes.proto.v1.ResetOffset;
import dev.funes.proto.v1.ResetOffsetsRequest;
import dev.funes.proto.v1.ResetOffsetsResponse;
import dev.funes.proto.v1.ResetTopic;
import dev.funes.proto.v1.StoredOffset;
import dev.funes.security.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the topics that a change of offsets affects without naming them, and requires READ on each.
 * Where the request allows it, the topics are then named, so that a concurrent commit adds none.
 */
final class AffectedTopics {
  private static final String UNNAMED = "one of the topics that the request affects";

  private final OffsetApi offsets;
  private final AccessGuard guard;

  AffectedTopics(OffsetApi offsets, AccessGuard guard) {
    this.offsets = offsets;
    this.guard = guard;
  }

  /** Returns the request to execute. */
  CompletableFuture<DeleteOffsetsRequest> authorize(
      RequestContext context, DeleteOffsetsRequest request) {
    if (request.getTopicsCount() > 0 || RuleAuthorizer.isTrusted(context)) {
      return CompletableFuture.completedFuture(request);
    }
    return committed(context, request.getGroup())
        .thenCompose(topics -> {
          if (topics.isEmpty()) {
            throw new BrokerException(BrokerErrors.unknownGroup(request.getGroup()));
          }
          return require(context, topics.stream())
              .thenApply(_ -> request.toBuilder().addAllTopics(topics).build());
        });
  }

  /** Returns the request to execute. */
  CompletableFuture<ResetOffsetsRequest> authorize(
      RequestContext context, ResetOffsetsRequest request) {
    if (request.getTopicsCount() > 0 || request.hasTargets() || RuleAuthorizer.isTrusted(context)) {
      return CompletableFuture.completedFuture(request);
    }
    return offsets
        .reset(context, request.toBuilder().setDryRun(true).build())
        .thenCompose(plan ->
            require(context, plan.getResetsList().stream().map(ResetOffset::getTopic))
                .thenApply(_ -> request.hasUndo() ? request : limitedTo(plan, request)));
  }

  CompletableFuture<Void> authorize(RequestContext context, PutBookmarkRequest request) {
    if (RuleAuthorizer.isTrusted(context)) {
      return CompletableFuture.completedFuture(null);
    }
    return committed(context, request.getGroup())
        .thenCompose(topics -> require(context, topics.stream()))
        .thenCompose(_ ->
            request.getReplace()
                ? authorizeBookmark(context, request.getGroup(), request.getName())
                : CompletableFuture.completedFuture(null));
  }

  /** Authorizes the removal of a bookmark, which need not exist. */
  CompletableFuture<Void> authorizeBookmark(RequestContext context, String group, String name) {
    if (RuleAuthorizer.isTrusted(context)) {
      return CompletableFuture.completedFuture(null);
    }
    return offsets
        .listBookmarks(context, ListBookmarksRequest.newBuilder().setGroup(group).build())
        .thenCompose(found ->
            require(
                context,
                found.getBookmarksList().stream()
                    .filter(bookmark -> bookmark.getName().equals(name))
                    .flatMap(bookmark -> bookmark.getOffsetsList().stream())
                    .map(StoredOffset::getTopic)));
  }

  private CompletableFuture<List<String>> committed(RequestContext context, String group) {
    return offsets
        .fetch(context, FetchOffsetsRequest.newBuilder().setGroup(group).build())
        .thenApply(found ->
            found.getOffsetsList().stream().map(StoredOffset::getTopic).distinct().toList());
  }

  private CompletableFuture<Void> require(RequestContext context, Stream<String> topics) {
    Predicate<String> visible = guard.visibleTopics(context);
    List<RequiredPermission> needs =
        RequiredPermission.onTopics(Operation.READ, topics).stream()
            .map(need -> visible.test(need.resource().name()) ? need : need.shownAs(UNNAMED))
            .toList();
    return guard.authorizer().require(context, guard.all(context, needs));
  }

  private static ResetOffsetsRequest limitedTo(
      ResetOffsetsResponse plan, ResetOffsetsRequest request) {
    ResetOffsetsRequest.Builder limited = request.toBuilder();
    Map<String, ResetTopic.Builder> topics = new HashMap<>();
    for (ResetOffset each : plan.getResetsList()) {
      topics
          .computeIfAbsent(each.getTopic(), name -> limited.addTopicsBuilder().setTopic(name))
          .addPartitions(each.getPartition());
    }
    return limited.build();
  }
}
