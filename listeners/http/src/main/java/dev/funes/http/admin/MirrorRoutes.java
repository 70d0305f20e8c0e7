package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.ListMirrorsRequest;
import dev.funes.proto.v1.ListMirrorsResponse;
import dev.funes.proto.v1.Mirror;
import dev.funes.proto.v1.MirrorReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The route that lists mirrors, with the fields of {@code funes mirror status}. */
record MirrorRoutes(Broker broker) {
  private static final Map<String, ListQuery.Key<Summary>> KEYS =
      Map.of(
          "topic", ListQuery.key(Summary::topic),
          "state", ListQuery.key(Summary::state),
          "lag", ListQuery.key(Summary::lag),
          "stoppedPartitions", ListQuery.key(Summary::stoppedPartitions));

  record Page(int total, List<Summary> mirrors) {}

  record Summary(
      String topic,
      String source,
      String state,
      long lag,
      int stoppedPartitions,
      long reportedMillis,
      List<String> errors) {
    static Summary of(Mirror mirror) {
      MirrorReport report = mirror.getReport();
      return new Summary(
          mirror.getTopic(),
          mirror.getOrigin().getSource(),
          ApiValues.name(mirror.getState()),
          report.getLag(),
          report.getStoppedPartitions(),
          report.getTimeMillis(),
          report.getErrorsList());
    }
  }

  List<HttpRoute> routes() {
    return List.of(HttpRoute.get("/api/v1/mirrors", this::list));
  }

  private WebResponse list(WebRequest request) {
    request.allowQuery("topic", "search", "sort", "order", "offset", "limit");
    ListQuery listing = ListQuery.of(request, KEYS.keySet(), "topic");
    Optional<String> topic = request.query("topic");
    List<Summary> found =
        readAll(request).stream()
            .filter(each -> topic.map(each.getTopic()::equals).orElse(true))
            .filter(each -> listing.matches(each.getTopic()))
            .map(Summary::of)
            .toList();
    return WebResponse.json(new Page(found.size(), listing.sortedPage(found, KEYS)));
  }

  private List<Mirror> readAll(WebRequest request) {
    List<Mirror> all = new ArrayList<>();
    ListMirrorsResponse page;
    do {
      var next =
          ListMirrorsRequest.newBuilder()
              .setAfterTopic(all.isEmpty() ? "" : all.getLast().getTopic())
              .build();
      page = request.call(() -> broker.mirrors().list(request.context(), next));
      all.addAll(page.getMirrorsList());
    } while (page.getMore());
    return all;
  }
}
