package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.broker.OffsetCommit;
import dev.funes.http.web.ErrorFieldNames;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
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
          ApiValues.nonZero(stored.getCommitTimeMillis()),
          ApiValues.text(stored.getMetadata()));
    }
  }

  record Commit(@Nullable List<@Nullable NewOffset> offsets) {}

  record NewOffset(
      @Nullable String topic,
      @Nullable Integer partition,
      @Nullable Long offset,
      @Nullable String metadata) {}

  List<HttpRoute> routes() {
    String path = AdminRoutes.GROUP + "/offsets";
    return List.of(
        HttpRoute.get(path, ErrorFieldNames.renamed(Map.of("topics", "topic"), this::get)),
        HttpRoute.post(
            path,
            ErrorFieldNames.renamed(
                Map.of("topic", "offsets", "partition", "offsets"), this::commit)));
  }

  private WebResponse get(WebRequest request) {
    request.allowQuery("topic", "timeMillis", "historyId", "bookmark", "offset", "limit");
    InputChecks.requireAtMostOne(request, "timeMillis", "historyId", "bookmark");
    ListQuery listing = ListQuery.of(request);
    FetchOffsetsRequest.Builder fetch =
        FetchOffsetsRequest.newBuilder()
            .setGroup(request.path("group"))
            .addAllTopics(request.queryAll("topic"));
    InputChecks.natural(request, "timeMillis").ifPresent(fetch::setTimestampMillis);
    InputChecks.natural(request, "historyId").ifPresent(fetch::setHistoryId);
    request.query("bookmark").ifPresent(fetch::setBookmark);
    List<StoredOffset> offsets =
        request
            .call(() -> broker.offsets().fetch(request.context(), fetch.build()))
            .getOffsetsList();
    return WebResponse.json(
        new Page(offsets.size(), listing.page(offsets).stream().map(Offset::of).toList()));
  }

  private WebResponse commit(WebRequest request) {
    request.allowQuery();
    List<@Nullable NewOffset> given =
        InputChecks.required("offsets", request.json(Commit.class).offsets());
    InputChecks.requireCount("offsets", given, OffsetCommit.PARTITIONS_MAX);
    List<OffsetCommit> offsets = new ArrayList<>();
    for (int i = 0; i < given.size(); i++) {
      String field = "offsets[" + i + "]";
      NewOffset offset = InputChecks.required(field, given.get(i));
      offsets.add(
          new OffsetCommit(
              InputChecks.required(field + ".topic", offset.topic()),
              InputChecks.required(field + ".partition", offset.partition()),
              InputChecks.required(field + ".offset", offset.offset()),
              OffsetCommit.EPOCH_UNKNOWN,
              Objects.requireNonNullElse(offset.metadata(), ""),
              0));
    }
    request.call(() -> broker.offsets().commit(request.context(), request.path("group"), offsets));
    return WebResponse.noContent();
  }
}
