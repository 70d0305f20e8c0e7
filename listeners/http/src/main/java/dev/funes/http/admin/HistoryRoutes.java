package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.HistoryEntry;
import dev.funes.proto.v1.OffsetChange;
import dev.funes.proto.v1.OffsetHistoryRequest;
import dev.funes.proto.v1.OffsetHistoryResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The route for the offset history of a consumer group. */
record HistoryRoutes(Broker broker) {
  private static final int ENTRIES_MAX = 1_000;
  private static final int CHANGES_MAX = 20_000;
  private static final int LIMIT_DEFAULT = 100;
  private static final int SCAN_ENTRIES = 20;

  record Page(List<Entry> entries, @Nullable Long nextBefore, @Nullable Long undoableId) {}

  record Entry(
      long id,
      long timeMillis,
      String cause,
      @Nullable String memberId,
      @Nullable Long undoneId,
      @Nullable Long undoneById,
      boolean undoable,
      long forwardRecords,
      long backwardRecords,
      int changeCount,
      List<Change> changes) {
    static Entry of(HistoryEntry entry, UndoTracker undos, long changesMax) {
      long forward = 0;
      long backward = 0;
      for (OffsetChange change : entry.getChangesList()) {
        if (change.hasFromOffset() && change.hasToOffset()) {
          forward += Math.max(0, change.getToOffset() - change.getFromOffset());
          backward += Math.max(0, change.getFromOffset() - change.getToOffset());
        }
      }
      return new Entry(
          entry.getId(),
          entry.getTimeMillis(),
          ApiValues.name(entry.getCause()),
          ApiValues.text(entry.getMemberId()),
          ApiValues.nonZero(entry.getUndoneId()),
          undos.undoneBy(entry.getId()),
          entry.getId() == undos.undoableId(),
          forward,
          backward,
          entry.getChangesCount(),
          entry.getChangesList().stream().limit(changesMax).map(Change::of).toList());
    }
  }

  record Change(String topic, int partition, @Nullable Long fromOffset, @Nullable Long toOffset) {
    static Change of(OffsetChange change) {
      return new Change(
          change.getTopic(),
          change.getPartition(),
          ApiValues.when(change.hasFromOffset(), change.getFromOffset()),
          ApiValues.when(change.hasToOffset(), change.getToOffset()));
    }
  }

  List<HttpRoute> routes() {
    return List.of(HttpRoute.get(AdminRoutes.GROUP + "/history", this::get));
  }

  private WebResponse get(WebRequest request) {
    request.allowQuery("before", "limit", "resetsOnly", "changesLimit");
    long before = request.queryLong("before", 1, Long.MAX_VALUE, 0);
    int limit = (int) request.queryLong("limit", 1, ENTRIES_MAX, LIMIT_DEFAULT);
    long changesMax = request.queryLong("changesLimit", 0, CHANGES_MAX, LIMIT_DEFAULT);
    OffsetHistoryResponse page = read(request, before, limit, request.queryFlag("resetsOnly"));
    UndoTracker undos = undos(request, before);
    page.getEntriesList().forEach(undos::add);
    return WebResponse.json(
        new Page(
            page.getEntriesList().stream().map(each -> Entry.of(each, undos, changesMax)).toList(),
            page.getMore() ? page.getEntriesList().getLast().getId() : null,
            ApiValues.nonZero(undos.undoableId())));
  }

  /** Reads the resets down to the one that can be undone, and at least to the page's start. */
  private UndoTracker undos(WebRequest request, long pageBefore) {
    UndoTracker undos = new UndoTracker();
    long before = 0;
    do {
      OffsetHistoryResponse resets = read(request, before, SCAN_ENTRIES, true);
      resets.getEntriesList().forEach(undos::add);
      if (!resets.getMore()) {
        break;
      }
      before = resets.getEntriesList().getLast().getId();
    } while (undos.undoableId() == 0 || (pageBefore > 0 && before > pageBefore));
    return undos;
  }

  private OffsetHistoryResponse read(
      WebRequest request, long before, int limit, boolean resetsOnly) {
    OffsetHistoryRequest read =
        OffsetHistoryRequest.newBuilder()
            .setGroup(request.path("group"))
            .setBeforeId(before)
            .setCountMax(limit)
            .setResetsOnly(resetsOnly)
            .build();
    return request.call(() -> broker.offsets().history(request.context(), read));
  }
}
