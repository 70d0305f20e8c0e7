package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.web.Fields;
import dev.funes.http.web.Inputs;
import dev.funes.http.web.Request;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
import dev.funes.proto.v1.Bookmark;
import dev.funes.proto.v1.DeleteBookmarkRequest;
import dev.funes.proto.v1.ListBookmarksRequest;
import dev.funes.proto.v1.ListBookmarksResponse;
import dev.funes.proto.v1.PutBookmarkRequest;
import dev.funes.proto.v1.PutBookmarkResponse;
import dev.funes.proto.v1.StoredOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** The routes for the bookmarks of a consumer group. */
record BookmarkRoutes(Broker broker) {
  record All(List<Summary> bookmarks) {}

  record Summary(String name, long timeMillis, int partitionCount, List<String> topics) {
    static Summary of(Bookmark bookmark) {
      return new Summary(
          bookmark.getName(),
          bookmark.getTimeMillis(),
          bookmark.getOffsetsCount(),
          bookmark.getOffsetsList().stream().map(StoredOffset::getTopic).distinct().toList());
    }
  }

  List<Route> routes() {
    String path = AdminRoutes.GROUP + "/bookmarks";
    return List.of(
        Route.get(path, this::list),
        Route.put(path + "/{name}", this::put),
        Route.delete(path + "/{name}", Fields.renamed(Map.of("bookmark", "name"), this::delete)));
  }

  private Response list(Request request) {
    request.allowQuery();
    ListBookmarksRequest list =
        ListBookmarksRequest.newBuilder().setGroup(request.path("group")).build();
    ListBookmarksResponse found =
        request.call(() -> broker.offsets().listBookmarks(request.context(), list));
    return Response.json(
        new All(
            found.getBookmarksList().stream()
                .map(Summary::of)
                .sorted(Comparator.comparingLong(Summary::timeMillis).reversed())
                .toList()));
  }

  private Response put(Request request) {
    request.allowQuery("replace");
    Inputs.requireNoBody(request);
    PutBookmarkRequest put =
        PutBookmarkRequest.newBuilder()
            .setGroup(request.path("group"))
            .setName(request.path("name"))
            .setReplace(request.queryFlag("replace"))
            .build();
    PutBookmarkResponse saved =
        request.call(() -> broker.offsets().putBookmark(request.context(), put));
    return Response.json(Summary.of(saved.getBookmark()));
  }

  private Response delete(Request request) {
    request.allowQuery();
    Inputs.requireNoBody(request);
    DeleteBookmarkRequest delete =
        DeleteBookmarkRequest.newBuilder()
            .setGroup(request.path("group"))
            .setName(request.path("name"))
            .build();
    request.call(() -> broker.offsets().deleteBookmark(request.context(), delete));
    return Response.noContent();
  }
}
