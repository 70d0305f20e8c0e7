package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.broker.InternalNames;
import dev.funes.broker.Topology;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.Topic;
import dev.funes.http.admin.TopicResponses.Group;
import dev.funes.http.admin.TopicResponses.PartitionRow;
import dev.funes.http.admin.TopicResponses.Summary;
import dev.funes.http.web.ErrorFieldNames;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.Queue;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The routes that read topics. */
record TopicRoutes(Broker broker) {
  /** The broker's name for the topic in the path. */
  static final Map<String, String> PATH_FIELDS = Map.of("name", "topic");

  private static final Map<String, ListQuery.Key<Summary>> TOPIC_KEYS =
      Map.of(
          "name", ListQuery.key(Summary::name),
          "partitionCount", ListQuery.key(Summary::partitionCount),
          "sizeBytes", ListQuery.key(Summary::sizeBytes),
          "recordCount", ListQuery.key(Summary::recordCount),
          "producedRecords", rate(RatesJson::producedRecords),
          "producedBytes", rate(RatesJson::producedBytes),
          "fetchedRecords", rate(RatesJson::fetchedRecords),
          "fetchedBytes", rate(RatesJson::fetchedBytes),
          "lagRecords", ListQuery.key(topic -> ApiValues.max(topic.groups(), Group::lagRecords)));

  private static final Map<String, ListQuery.Key<PartitionRow>> PARTITION_KEYS =
      Map.of(
          "partition", ListQuery.key(PartitionRow::partition),
          "sizeBytes", ListQuery.key(PartitionRow::sizeBytes),
          "recordCount", ListQuery.key(PartitionRow::recordCount),
          "leader", ListQuery.key(PartitionRow::leader));

  List<HttpRoute> routes() {
    return List.of(
        HttpRoute.get(AdminRoutes.TOPICS, this::list),
        HttpRoute.get(AdminRoutes.TOPIC, ErrorFieldNames.renamed(PATH_FIELDS, this::get)),
        HttpRoute.get(
            AdminRoutes.TOPIC + "/partitions",
            ErrorFieldNames.renamed(PATH_FIELDS, this::partitions)));
  }

  private WebResponse list(WebRequest request) {
    request.allowQuery("search", "hideStorage", "sort", "order", "offset", "limit");
    boolean hideStorage = request.queryFlag("hideStorage");
    ListQuery listing = ListQuery.of(request, TOPIC_KEYS.keySet(), "name");
    // Unlike TopicApi.list, this also responds without a quorum.
    Topology topology =
        request.await(broker.topology().describeTopics(request.context(), List.of()));
    VisibleActivity sample = VisibleActivity.latest(broker, request);
    TopicReader reader = new TopicReader(broker, request);
    Map<String, List<Group>> groups = reader.groupsByTopic(sample);
    List<Summary> topics =
        topology.view().topics().stream()
            .filter(topic -> listing.matches(topic.name()))
            .filter(topic -> !hideStorage || !isStorage(topic))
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
    return WebResponse.json(
        new TopicResponses.Page(
            topics.size(),
            sample.timeMillis(),
            !topology.isViewCurrent(),
            listing.sortedPage(topics, TOPIC_KEYS)));
  }

  private boolean isStorage(Topic topic) {
    return topic.name().startsWith(InternalNames.TOPIC_PREFIX)
        || broker.catalog().current().get(CatalogKind.EXCHANGE, topic.name()) != null
        || broker.queueLookup().ofTopic(topic.topicId()).stream().anyMatch(Queue::getOwnsTopic);
  }

  private WebResponse get(WebRequest request) {
    request.allowQuery();
    TopicReader reader = new TopicReader(broker, request);
    return WebResponse.json(
        reader.details(request.call(() -> reader.describe(request.path("topic")))));
  }

  private WebResponse partitions(WebRequest request) {
    request.allowQuery("sort", "order", "offset", "limit");
    ListQuery listing = ListQuery.of(request, PARTITION_KEYS.keySet(), "partition");
    TopicReader reader = new TopicReader(broker, request);
    List<PartitionRow> partitions =
        request.call(() -> reader.describe(request.path("topic"))).getPartitionsList().stream()
            .map(PartitionRow::of)
            .toList();
    return WebResponse.json(
        new TopicResponses.PartitionPage(
            partitions.size(), listing.sortedPage(partitions, PARTITION_KEYS)));
  }

  private static ListQuery.Key<Summary> rate(ToDoubleFunction<RatesJson> rate) {
    return ListQuery.<Summary, Double>key(
        topic -> topic.rates() == null ? null : rate.applyAsDouble(topic.rates()));
  }
}
