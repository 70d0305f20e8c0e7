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
import dev.funes.proto.v1.DescribeTopicRequest;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Rates;
import dev.funes.proto.v1.TopicActivity;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The routes that read topics. */
record TopicRoutes(Broker broker) {
  /** The broker's name for the topic in the path. */
  static final Map<String, String> PATH_FIELDS = Map.of("name", "topic");

  private record Sampled(Topic topic, TopicActivity activity) {}

  private static final Map<String, ListQuery.Key<Sampled>> SAMPLE_KEYS =
      Map.of(
          "partitionCount", ListQuery.key(each -> each.topic().partitionCount()),
          "sizeBytes", figure(TopicActivity::hasSizeBytes, TopicActivity::getSizeBytes),
          "recordCount", figure(TopicActivity::hasRecordCount, TopicActivity::getRecordCount),
          "producedRecords", rate(Rates::getProducedRecords),
          "producedBytes", rate(Rates::getProducedBytes),
          "fetchedRecords", rate(Rates::getFetchedRecords),
          "fetchedBytes", rate(Rates::getFetchedBytes));

  private static final Map<String, ListQuery.Key<Summary>> LAG_KEY =
      Map.of(
          "lagRecords", ListQuery.key(topic -> ApiValues.max(topic.groups(), Group::lagRecords)));

  private static final Set<String> SORTS =
      Stream.concat(Stream.of("name", "lagRecords"), SAMPLE_KEYS.keySet().stream())
          .collect(Collectors.toUnmodifiableSet());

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
    ListQuery listing = ListQuery.of(request, SORTS, "name");
    // Unlike TopicApi.list, this also responds without a quorum.
    Topology topology =
        request.await(broker.topology().describeTopics(request.context(), List.of()));
    VisibleActivity sample = VisibleActivity.latest(broker, request);
    TopicReader reader = new TopicReader(broker, request);
    List<Topic> topics =
        topology.view().topics().stream()
            .filter(topic -> listing.matches(topic.name()) && !(hideStorage && isStorage(topic)))
            .toList();
    List<Summary> page =
        SAMPLE_KEYS.containsKey(listing.sort())
            ? summaries(sampledPage(topics, listing, sample), reader, sample)
            : listing.describedPage(topics, some -> summaries(some, reader, sample), LAG_KEY);
    return WebResponse.json(
        new TopicResponses.Page(
            topics.size(), sample.timeMillis(), !topology.isViewCurrent(), page));
  }

  private static List<Topic> sampledPage(
      List<Topic> topics, ListQuery listing, VisibleActivity sample) {
    List<Sampled> all =
        topics.stream().map(topic -> new Sampled(topic, sample.topic(topic.name()))).toList();
    return listing.sortedPage(all, SAMPLE_KEYS).stream().map(Sampled::topic).toList();
  }

  private static List<Summary> summaries(
      List<Topic> topics, TopicReader reader, VisibleActivity sample) {
    Map<String, List<Group>> groups =
        reader.groupsByTopic(
            sample, topics.stream().map(Topic::topicId).collect(Collectors.toSet()));
    return topics.stream()
        .map(topic ->
            Summary.of(
                topic.name(),
                topic.topicId(),
                topic.partitionCount(),
                reader.cleanupPolicy(topic.name(), topic.configs()),
                sample,
                groups.getOrDefault(topic.name(), List.of())))
        .toList();
  }

  private boolean isStorage(Topic topic) {
    Queue namesake =
        broker.queueLookup().byName(topic.name()); // The usual owner, and a cheap lookup.
    return (namesake != null && namesake.getOwnsTopic() && namesake.getTopicId() == topic.topicId())
        || topic.name().startsWith(InternalNames.TOPIC_PREFIX)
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
    var describe = DescribeTopicRequest.newBuilder().setName(request.path("topic"));
    boolean inOrder = listing.sort().equals("partition") && !listing.descending();
    if (inOrder) {
      describe.setFirstPartition(listing.offset()).setPartitionsMax(listing.limit());
    }
    var found = request.call(() -> broker.topics().describe(request.context(), describe.build()));
    List<PartitionRow> rows = found.getPartitionsList().stream().map(PartitionRow::of).toList();
    return WebResponse.json(
        new TopicResponses.PartitionPage(
            found.getTopic().getPartitionCount(),
            inOrder ? rows : listing.sortedPage(rows, PARTITION_KEYS)));
  }

  private static ListQuery.Key<Sampled> rate(ToDoubleFunction<Rates> rate) {
    return figure(TopicActivity::hasRates, each -> rate.applyAsDouble(each.getRates()));
  }

  private static ListQuery.Key<Sampled> figure(
      Predicate<TopicActivity> isKnown, ToDoubleFunction<TopicActivity> value) {
    return ListQuery.<Sampled, Double>key(
        each -> isKnown.test(each.activity()) ? value.applyAsDouble(each.activity()) : null);
  }
}
