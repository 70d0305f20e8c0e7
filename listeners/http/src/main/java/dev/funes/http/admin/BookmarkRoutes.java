package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.web.ErrorFieldNames;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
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

  List<HttpRoute> routes() {
    String path = AdminRoutes.GROUP + "/bookmarks";
    return List.of(
        HttpRoute.get(path, this::list),
        HttpRoute.put(path + "/{name}", this::put),
        HttpRoute.delete(
            path + "/{name}", ErrorFieldNames.renamed(Map.of("bookmark", "name"), this::delete)));
  }

  private WebResponse list(WebRequest request) {
    request.allowQuery();
    ListBookmarksRequest list =
        ListBookmarksRequest.newBuilder().setGroup(request.path("group")).build();
    ListBookmarksResponse found =
        request.call(() -> broker.offsets().listBookmarks(request.context(), list));
    return WebResponse.json(
        new All(
            found.getBookmarksList().stream()
                .map(Summary::of)
                .sorted(Comparator.comparingLong(Summary::timeMillis).reversed())
                .toList()));
  }

  private WebResponse put(WebRequest request) {
    request.allowQuery("replace");
    InputChecks.requireNoBody(request);
    PutBookmarkRequest put =
        PutBookmarkRequest.newBuilder()
            .setGroup(request.path("group"))
            .setName(request.path("name"))
            .setReplace(request.queryFlag("replace"))
            .build();
    PutBookmarkResponse saved =
        request.call(() -> broker.offsets().putBookmark(request.context(), put));
    return WebResponse.json(Summary.of(saved.getBookmark()));
  }

  private WebResponse delete(WebRequest request) {
    request.allowQuery();
    InputChecks.requireNoBody(request);
    DeleteBookmarkRequest delete =
        DeleteBookmarkRequest.newBuilder()
            .setGroup(request.path("group"))
            .setName(request.path("name"))
            .build();
    request.call(() -> broker.offsets().deleteBookmark(request.context(), delete));
    return WebResponse.noContent();
  }
}
