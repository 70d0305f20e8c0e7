package dev.funes.broker.queue;

import dev.funes.broker.QueueLookup;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.ListQueuesRequest;
import dev.funes.proto.v1.ListQueuesResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSummary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Lists the queues that one request may describe. Only their figures come from the leaders. */
record QueueListing(NodeQueues node, QueueAccess rules) {
  CompletableFuture<ListQueuesResponse> page(ListQueuesRequest request) {
    int max = request.getQueuesMax() == 0 ? QueueRequests.QUEUES_MAX : request.getQueuesMax();
    return select(request.getTopic(), request.getAfter(), max + 1L)
        .thenCompose(found ->
            listed(request, found.subList(0, Math.min(max, found.size())))
                .thenApply(described -> page(described, found.size() > max)));
  }

  private CompletableFuture<List<QueueSummary>> listed(
      ListQueuesRequest request, List<Queue> queues) {
    return request.getDefinitionsOnly()
        ? CompletableFuture.completedFuture(
            queues.stream()
                .map(queue -> QueueSummary.newBuilder().setQueue(queue).build())
                .toList())
        : summaries(queues);
  }

  /** Ends the page early if the attributes and filters of its queues are large. */
  private static ListQueuesResponse page(List<QueueSummary> described, boolean more) {
    ListQueuesResponse.Builder page = ListQueuesResponse.newBuilder().setMore(more);
    int bytes = 0;
    for (QueueSummary each : described) {
      if (bytes >= QueueRequests.RESPONSE_BYTES_MAX) {
        return page.setMore(true).build();
      }
      page.addQueues(each);
      bytes += each.getSerializedSize();
    }
    return page.build();
  }

  CompletableFuture<List<Queue>> definitions(String topic) {
    return select(topic, "", Long.MAX_VALUE);
  }

  /** Asks for one batch at a time, which bounds the messages between nodes. */
  CompletableFuture<List<QueueSummary>> summaries(List<Queue> queues) {
    ClusterView view = node.routing.replica().view();
    List<List<QueueLayout>> batches =
        queues.stream()
            .filter(this::isListed)
            .map(queue -> node.layout(queue, view))
            .filter(Objects::nonNull)
            .gather(Gatherers.windowFixed(QueueRequests.QUEUES_MAX))
            .toList();
    List<QueueSummary> all = new ArrayList<>();
    CompletableFuture<Void> done = CompletableFuture.allOf();
    for (List<QueueLayout> batch : batches) {
      done =
          done.thenComposeAsync(_ -> node.descriptions.describe(batch), node.retry.executor())
              .thenAccept(found -> found.forEach(each -> all.add(each.getSummary())));
    }
    return done.thenApply(_ -> all);
  }

  private CompletableFuture<List<Queue>> select(String topic, String after, long countMax) {
    return node.routing
        .barriers()
        .viewForListing()
        .thenApplyAsync(
            view -> candidates(view, topic, after).filter(this::isListed).limit(countMax).toList(),
            node.retry.executor());
  }

  private Stream<Queue> candidates(ClusterView view, String topicName, String after) {
    QueueLookup lookup = node.definitions.lookup();
    if (topicName.isEmpty()) {
      return lookup.all().tailMap(after, false).values().stream();
    }
    Topic topic = view.topic(topicName);
    return topic == null
        ? Stream.empty()
        : lookup.ofTopic(topic.topicId()).stream()
            .filter(queue -> queue.getName().compareTo(after) > 0)
            .sorted(Comparator.comparing(Queue::getName));
  }

  private boolean isListed(Queue queue) {
    return !queue.getInternal() && rules.isVisible(queue);
  }
}
