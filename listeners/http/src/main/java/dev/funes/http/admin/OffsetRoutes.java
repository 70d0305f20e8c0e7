package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.broker.OffsetCommit;
import dev.funes.http.web.Fields;
import dev.funes.http.web.Inputs;
import dev.funes.http.web.Request;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.proto.v1.StoredOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The routes that read and commit the offsets of a consumer group. */
record OffsetRoutes(Broker broker) {
  record Page(int total, List<Offset> offsets) {}

  record Offset(
      String topic,
      int partition,
      long offset,
      @Nullable Long commitTimeMillis,
      @Nullable String metadata) {
    static Offset of(StoredOffset stored) {
      return new Offset(
          stored.getTopic(),
          stored.getPartition(),
          stored.getOffset(),
          Values.nonZero(stored.getCommitTimeMillis()),
          Values.text(stored.getMetadata()));
    }
  }

  record Commit(@Nullable List<@Nullable NewOffset> offsets) {}

  record NewOffset(
      @Nullable String topic,
      @Nullable Integer partition,
      @Nullable Long offset,
      @Nullable String metadata) {}

  List<Route> routes() {
    String path = AdminRoutes.GROUP + "/offsets";
    return List.of(
        Route.get(path, Fields.renamed(Map.of("topics", "topic"), this::get)),
        Route.post(
            path,
            Fields.renamed(Map.of("topic", "offsets", "partition", "offsets"), this::commit)));
  }

  private Response get(Request request) {
    request.allowQuery("topic", "timeMillis", "historyId", "bookmark", "offset", "limit");
    Inputs.requireAtMostOne(request, "timeMillis", "historyId", "bookmark");
    Listing listing = Listing.of(request);
    FetchOffsetsRequest.Builder fetch =
        FetchOffsetsRequest.newBuilder()
            .setGroup(request.path("group"))
            .addAllTopics(request.queryAll("topic"));
    Inputs.natural(request, "timeMillis").ifPresent(fetch::setTimestampMillis);
    Inputs.natural(request, "historyId").ifPresent(fetch::setHistoryId);
    request.query("bookmark").ifPresent(fetch::setBookmark);
    List<StoredOffset> offsets =
        request
            .call(() -> broker.offsets().fetch(request.context(), fetch.build()))
            .getOffsetsList();
    return Response.json(
        new Page(offsets.size(), listing.page(offsets).stream().map(Offset::of).toList()));
  }

  private Response commit(Request request) {
    request.allowQuery();
    List<@Nullable NewOffset> given =
        Inputs.required("offsets", request.json(Commit.class).offsets());
    Inputs.requireCount("offsets", given, OffsetCommit.PARTITIONS_MAX);
    List<OffsetCommit> offsets = new ArrayList<>();
    for (int i = 0; i < given.size(); i++) {
      String field = "offsets[" + i + "]";
      NewOffset offset = Inputs.required(field, given.get(i));
      offsets.add(
          new OffsetCommit(
              Inputs.required(field + ".topic", offset.topic()),
              Inputs.required(field + ".partition", offset.partition()),
              Inputs.required(field + ".offset", offset.offset()),
              OffsetCommit.EPOCH_UNKNOWN,
              Objects.requireNonNullElse(offset.metadata(), ""),
              0));
    }
    request.call(() -> broker.offsets().commit(request.context(), request.path("group"), offsets));
    return Response.noContent();
  }
}
