package dev.funes.broker.group;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.GroupName;
import dev.funes.broker.RequestContext;
import dev.funes.broker.routing.GroupRouting;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.proto.v1.Bookmark;
import dev.funes.proto.v1.DeleteBookmarkRequest;
import dev.funes.proto.v1.DeleteBookmarkResponse;
import dev.funes.proto.v1.ListBookmarksRequest;
import dev.funes.proto.v1.ListBookmarksResponse;
import dev.funes.proto.v1.PutBookmarkRequest;
import dev.funes.proto.v1.PutBookmarkResponse;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;

/** Creates, lists and deletes bookmarks: named snapshots of a group's committed offsets. */
final class Bookmarks {
  private static final String NAME = "name";

  private final Replica replica;
  private final GroupRouting routing;
  private final GroupStates states;

  Bookmarks(Replica replica, GroupRouting routing, GroupStates states) {
    this.replica = replica;
    this.routing = routing;
    this.states = states;
  }

  CompletableFuture<PutBookmarkResponse> put(RequestContext context, PutBookmarkRequest request) {
    GroupName.require(request.getGroup());
    BookmarkName.require(NAME, request.getName());
    return routing.route(
        request.getGroup(),
        context.forwarded(),
        () -> put(request),
        leader ->
            context
                .peers()
                .write(
                    leader,
                    request.toBuilder().setForwarded(true).build(),
                    PutBookmarkResponse.class));
  }

  private CompletableFuture<PutBookmarkResponse> put(PutBookmarkRequest request) {
    String group = request.getGroup();
    String name = request.getName();
    return replica
        .consumerGroups()
        .putBookmark(group, name, request.getReplace())
        .thenApply(outcome -> {
          requireDone(group, name, outcome);
          return PutBookmarkResponse.newBuilder()
              .setBookmark(message(PastOffsets.bookmark(states.applied(group), group, name)))
              .build();
        });
  }

  CompletableFuture<ListBookmarksResponse> list(
      RequestContext context, ListBookmarksRequest request) {
    GroupName.require(request.getGroup());
    return routing.route(
        request.getGroup(),
        context.forwarded(),
        () -> list(request.getGroup()),
        leader ->
            context
                .peers()
                .read(
                    leader,
                    request.toBuilder().setForwarded(true).build(),
                    ListBookmarksResponse.class));
  }

  private CompletableFuture<ListBookmarksResponse> list(String group) {
    return states
        .current(group)
        .thenApply(state -> {
          GroupStates.requireKnown(state, group);
          ListBookmarksResponse.Builder response = ListBookmarksResponse.newBuilder();
          state.bookmarks(group).forEach(each -> response.addBookmarks(message(each)));
          return response.build();
        });
  }

  CompletableFuture<DeleteBookmarkResponse> delete(
      RequestContext context, DeleteBookmarkRequest request) {
    GroupName.require(request.getGroup());
    BookmarkName.require(NAME, request.getName());
    return routing.route(
        request.getGroup(),
        context.forwarded(),
        () -> delete(request.getGroup(), request.getName()),
        leader ->
            context
                .peers()
                .write(
                    leader,
                    request.toBuilder().setForwarded(true).build(),
                    DeleteBookmarkResponse.class));
  }

  private CompletableFuture<DeleteBookmarkResponse> delete(String group, String name) {
    return states
        .current(group)
        .thenCompose(state -> {
          GroupStates.requireKnown(state, group);
          return replica.consumerGroups().deleteBookmark(group, name);
        })
        .thenApply(outcome -> {
          requireDone(group, name, outcome);
          return DeleteBookmarkResponse.getDefaultInstance();
        });
  }

  /** Maps the outcome to an error, adding the bookmark's name where it is the cause. */
  private void requireDone(String group, String name, Outcome outcome) {
    if (outcome instanceof Outcome.BookmarkExists) {
      throw new BrokerException(BrokerErrors.bookmarkExists(group, name));
    }
    if (outcome instanceof Outcome.UnknownBookmark) {
      throw new BrokerException(BrokerErrors.unknownBookmark(group, name));
    }
    OutcomeMapping.requireDone(replica.placement(), group, outcome);
  }

  private Bookmark message(dev.funes.state.Bookmark bookmark) {
    return Bookmark.newBuilder()
        .setName(bookmark.name())
        .setTimeMillis(bookmark.timeMillis())
        .addAllOffsets(states.messages(bookmark.offsets()))
        .build();
  }
}
