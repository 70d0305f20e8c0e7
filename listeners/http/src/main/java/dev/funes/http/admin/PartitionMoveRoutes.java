package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.PartitionMoveStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The route that lists the unfinished moves of partitions between Raft groups. */
record PartitionMoveRoutes(Broker broker) {
  record Page(int total, List<Move> moves) {}

  record Move(
      @Nullable String topic,
      int partition,
      int fromRaftGroup,
      int toRaftGroup,
      String phase,
      @Nullable Long bytesPerSecond,
      long copiedBytes,
      @Nullable Long totalBytes,
      @Nullable String problem) {
    static Move of(PartitionMoveStatus move) {
      return new Move(
          ApiValues.text(move.getTopic()),
          move.getPartition(),
          move.getFromRaftGroup(),
          move.getToRaftGroup(),
          ApiValues.name(move.getPhase()),
          ApiValues.nonZero(move.getBytesPerSecond()),
          move.getCopiedBytes(),
          ApiValues.when(move.hasTotalBytes(), move.getTotalBytes()),
          ApiValues.text(move.getProblem()));
    }
  }

  List<HttpRoute> routes() {
    return List.of(HttpRoute.get("/api/v1/partition-moves", this::list));
  }

  private WebResponse list(WebRequest request) {
    request.allowQuery("offset", "limit");
    ListQuery listing = ListQuery.of(request);
    List<PartitionMoveStatus> all =
        request.call(() -> broker.cluster().partitionMoves().list(request.context()));
    return WebResponse.json(
        new Page(all.size(), listing.page(all).stream().map(Move::of).toList()));
  }
}
