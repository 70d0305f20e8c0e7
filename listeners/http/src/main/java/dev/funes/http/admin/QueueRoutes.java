package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.http.admin.QueueJson.Definition;
import dev.funes.http.admin.QueueJson.Summary;
import dev.funes.http.web.Fields;
import dev.funes.http.web.Inputs;
import dev.funes.http.web.Request;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
import dev.funes.proto.v1.AlterQueueRequest;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.DeleteQueueRequest;
import dev.funes.proto.v1.DeleteQueueResponse;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.ListQueuesRequest;
import dev.funes.proto.v1.ListQueuesResponse;
import dev.funes.proto.v1.PurgeQueueRequest;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The routes that list, describe, create, alter, purge and delete queues. */
record QueueRoutes(Broker broker) {
  private static final Map<String, String> PATH_FIELDS = Map.of("name", "queue");

  private static final Map<String, Listing.Key<Summary>> KEYS =
      Map.of(
          "name", Listing.key(each -> each.queue().name()),
          "ready", Listing.key(each -> each.figures().ready()),
          "leased", Listing.key(each -> each.figures().leased()),
          "delayed", Listing.key(each -> each.figures().delayed()),
          "dead", Listing.key(each -> each.figures().dead()),
          "oldestAgeMillis", Listing.key(each -> each.figures().oldestAgeMillis()),
          "consumerCount", Listing.key(Summary::consumerCount));

  List<Route> routes() {
    return List.of(
        Route.get(AdminRoutes.QUEUES, this::list),
        Route.post(AdminRoutes.QUEUES, Fields.renamed(Map.of("queue", "name"), this::create)),
        Route.get(AdminRoutes.QUEUE, Fields.renamed(PATH_FIELDS, this::get)),
        Route.patch(AdminRoutes.QUEUE, Fields.renamed(PATH_FIELDS, this::alter)),
        Route.delete(AdminRoutes.QUEUE, Fields.renamed(PATH_FIELDS, this::delete)),
        Route.post(AdminRoutes.QUEUE + "/purge", Fields.renamed(PATH_FIELDS, this::purge)));
  }

  private Response list(Request request) {
    request.allowQuery("search", "topic", "sort", "order", "offset", "limit");
    Listing listing = Listing.of(request, KEYS.keySet(), "name");
    ListQueuesRequest.Builder list =
        ListQueuesRequest.newBuilder().setTopic(request.query("topic").orElse(""));
    List<Summary> found = new ArrayList<>();
    ListQueuesResponse page;
    do {
      page = request.call(() -> broker.queues().list(request.context(), list.build()));
      for (QueueSummary each : page.getQueuesList()) {
        Summary summary = Summary.of(each);
        Definition queue = summary.queue();
        if (listing.matches(queue.name())
            || (queue.amqpName() != null && listing.matches(queue.amqpName()))) {
          found.add(summary);
        }
        list.setAfter(queue.name());
      }
    } while (page.getMore());
    return Response.json(new QueueJson.Page(found.size(), listing.sortedPage(found, KEYS)));
  }

  private Response create(Request request) {
    request.allowQuery();
    CreateQueueRequest create = request.json(QueueBody.class).create();
    Queue queue = request.call(() -> broker.queues().create(request.context(), create)).getQueue();
    return Response.json(201, Definition.of(queue))
        .withHeader("Location", AdminRoutes.QUEUES + "/" + queue.getName());
  }

  private Response get(Request request) {
    request.allowQuery();
    DescribeQueueRequest describe =
        DescribeQueueRequest.newBuilder().setName(request.path("queue")).build();
    return Response.json(
        QueueJson.Details.of(
            request.call(() -> broker.queues().describe(request.context(), describe))));
  }

  private Response alter(Request request) {
    request.allowQuery();
    AlterQueueRequest alter = request.json(QueueBody.class).alter(request.path("queue"));
    return Response.json(
        Definition.of(
            request.call(() -> broker.queues().alter(request.context(), alter)).getQueue()));
  }

  private Response delete(Request request) {
    request.allowQuery("id");
    Inputs.requireNoBody(request);
    DeleteQueueRequest delete =
        DeleteQueueRequest.newBuilder()
            .setName(request.path("queue"))
            .setQueueId(request.queryLong("id", 1, Long.MAX_VALUE, 0))
            .build();
    DeleteQueueResponse deleted =
        request.call(() -> broker.queues().delete(request.context(), delete));
    return Response.json(new QueueJson.Deleted(delete.getName(), deleted.getTopicDeleted()));
  }

  private Response purge(Request request) {
    request.allowQuery();
    Inputs.requireNoBody(request);
    PurgeQueueRequest purge =
        PurgeQueueRequest.newBuilder().setQueue(request.path("queue")).build();
    long count = request.call(() -> broker.queues().purge(request.context(), purge)).getCount();
    return Response.json(new QueueJson.Purged(purge.getQueue(), count));
  }
}
