package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.broker.Topology;
import dev.funes.http.admin.TopicJson.Group;
import dev.funes.http.admin.TopicJson.PartitionRow;
import dev.funes.http.admin.TopicJson.Summary;
import dev.funes.http.web.Fields;
import dev.funes.http.web.Request;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The routes that read topics. */
record TopicRoutes(Broker broker) {
  /** The broker's name for the topic in the path. */
  static final Map<String, String> PATH_FIELDS = Map.of("name", "topic");

  private static final Map<String, Listing.Key<Summary>> TOPIC_KEYS =
      Map.of(
          "name", Listing.key(Summary::name),
          "partitionCount", Listing.key(Summary::partitionCount),
          "sizeBytes", Listing.key(Summary::sizeBytes),
          "recordCount", Listing.key(Summary::recordCount),
          "producedRecords", rate(RatesJson::producedRecords),
          "producedBytes", rate(RatesJson::producedBytes),
          "fetchedRecords", rate(RatesJson::fetchedRecords),
          "fetchedBytes", rate(RatesJson::fetchedBytes),
          "lagRecords", Listing.key(topic -> Values.max(topic.groups(), Group::lagRecords)));

  private static final Map<String, Listing.Key<PartitionRow>> PARTITION_KEYS =
      Map.of(
          "partition", Listing.key(PartitionRow::partition),
          "sizeBytes", Listing.key(PartitionRow::sizeBytes),
          "recordCount", Listing.key(PartitionRow::recordCount),
          "leader", Listing.key(PartitionRow::leader));

  List<Route> routes() {
    return List.of(
        Route.get(AdminRoutes.TOPICS, this::list),
        Route.get(AdminRoutes.TOPIC, Fields.renamed(PATH_FIELDS, this::get)),
        Route.get(
            AdminRoutes.TOPIC + "/partitions", Fields.renamed(PATH_FIELDS, this::partitions)));
  }

  private Response list(Request request) {
    request.allowQuery("search", "sort", "order", "offset", "limit");
    Listing listing = Listing.of(request, TOPIC_KEYS.keySet(), "name");
    // Unlike TopicApi.list, this also responds without a quorum.
    Topology topology =
        request.await(broker.topology().describeTopics(request.context(), List.of()));
    Sample sample = Sample.latest(broker, request);
    TopicReader reader = new TopicReader(broker, request);
    Map<String, List<Group>> groups = reader.groupsByTopic(sample);
    List<Summary> topics =
        topology.view().topics().stream()
            .filter(topic -> listing.matches(topic.name()))
            .map(
                topic ->
                    Summary.of(
                        topic.name(),
                        topic.topicId(),
                        topic.partitionCount(),
                        reader.cleanupPolicy(topic.name(), topic.configs()),
                        sample,
                        groups.getOrDefault(topic.name(), List.of())))
            .toList();
    return Response.json(
        new TopicJson.Page(
            topics.size(),
            sample.timeMillis(),
            !topology.isViewCurrent(),
            listing.sortedPage(topics, TOPIC_KEYS)));
  }

  private Response get(Request request) {
    request.allowQuery();
    TopicReader reader = new TopicReader(broker, request);
    return Response.json(
        reader.details(request.call(() -> reader.describe(request.path("topic")))));
  }

  private Response partitions(Request request) {
    request.allowQuery("sort", "order", "offset", "limit");
    Listing listing = Listing.of(request, PARTITION_KEYS.keySet(), "partition");
    TopicReader reader = new TopicReader(broker, request);
    List<PartitionRow> partitions =
        request.call(() -> reader.describe(request.path("topic"))).getPartitionsList().stream()
            .map(PartitionRow::of)
            .toList();
    return Response.json(
        new TopicJson.PartitionPage(
            partitions.size(), listing.sortedPage(partitions, PARTITION_KEYS)));
  }

  private static Listing.Key<Summary> rate(ToDoubleFunction<RatesJson> rate) {
    return Listing.<Summary, Double>key(
        topic -> topic.rates() == null ? null : rate.applyAsDouble(topic.rates()));
  }
}
