package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.ClusterView;
import dev.funes.http.web.ErrorFieldNames;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.GetActivityHistoryRequest;
import dev.funes.proto.v1.GetActivityHistoryResponse;
import dev.funes.proto.v1.Series;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes for the state of the cluster and its recent activity. */
record ClusterRoutes(Broker broker) {
  record Activity(List<Long> timeMillis, Map<String, List<@Nullable Double>> series) {}

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.get("/api/v1/cluster", this::cluster),
        HttpRoute.get("/api/v1/activity", ErrorFieldNames.renamed(this::activity)));
  }

  private WebResponse cluster(WebRequest request) {
    request.allowQuery();
    RequestContext context = request.context();
    DescribeClusterResponse cluster =
        request.call(
            () -> broker.cluster().describe(context, DescribeClusterRequest.getDefaultInstance()));
    ClusterView visible =
        broker.authorizer().allowsAll(context)
            ? broker.view()
            : broker
                .view()
                .withOnly(topic ->
                    broker.authorizer().allows(context, Operation.DESCRIBE, Resource.topic(topic)));
    return WebResponse.json(
        ClusterResponses.of(cluster, visible, VisibleActivity.latest(broker, request)));
  }

  private WebResponse activity(WebRequest request) {
    request.allowQuery("topic", "group", "queue", "node", "after");
    InputChecks.requireAtMostOne(request, "topic", "group", "queue", "node");
    GetActivityHistoryRequest.Builder get = GetActivityHistoryRequest.newBuilder();
    request.query("topic").ifPresent(get::setTopic);
    request.query("group").ifPresent(get::setGroup);
    request.query("queue").ifPresent(get::setQueue);
    request.query("node").map(InputChecks::nodeId).ifPresent(get::setNodeId);
    InputChecks.natural(request, "after").ifPresent(get::setAfterMillis);
    GetActivityHistoryResponse history =
        request.call(() -> broker.activity().history(request.context(), get.build()));
    Map<String, List<@Nullable Double>> series = new LinkedHashMap<>();
    for (Series each : history.getSeriesList()) {
      List<@Nullable Double> values = new ArrayList<>();
      each.getValuesList().forEach(value -> values.add(ApiValues.finite(value)));
      series.put(each.getName(), values);
    }
    return WebResponse.json(new Activity(history.getTimeMillisList(), series));
  }
}
