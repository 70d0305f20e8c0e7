package dev.funes.http.management;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.QueueSpec;
import dev.funes.gateway.RabbitJson;
import dev.funes.http.management.ManagementQuery.Named;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.QueueSummary;
import dev.funes.proto.v1.StoredTap;
import java.util.ArrayList;
import java.util.List;

/** Lists, declares, purges and deletes queues. */
record QueueResource(QueueRates rates) {
  static final String PATH = "queues/{vhost}/{queue}";

  private sealed interface Listed {}

  private record Stored(DeclaredQueue queue) implements Listed {}

  private record Transient(StoredTap queue) implements Listed {}

  void addTo(ManagementRoutes routes) {
    for (String path : List.of("queues/detailed", "queues", "queues/{vhost}")) {
      routes.query(path, this::list);
    }
    routes.item(PATH, this::get);
    routes.add("PUT", PATH, QueueResource::declare);
    routes.add("DELETE", PATH, QueueResource::delete);
    routes.add("DELETE", PATH + "/contents", QueueResource::purge);
  }

  /** Returns the name in the path, or rejects the request if there is no such queue. */
  static String existing(ManagementCall call) {
    String name = call.request().path("queue");
    if (!call.visible().hasQueue(call.host(), name)) {
      throw ManagementErrors.notFound();
    }
    return name;
  }

  private JsonNode list(ManagementCall call, ManagementQuery query) {
    List<Named<Listed>> all = new ArrayList<>();
    call.visible()
        .queues()
        .forEach(each -> all.add(new Named<>(each.virtualHost(), each.name(), new Stored(each))));
    call.visible()
        .transientQueues()
        .forEach(each ->
            all.add(new Named<>(each.getVirtualHost(), each.getName(), new Transient(each))));
    return query.list(all, page -> json(call, page));
  }

  private List<ObjectNode> json(ManagementCall call, List<Listed> page) {
    List<ObjectNode> json = new ArrayList<>();
    List<DeclaredQueue> stored = new ArrayList<>();
    for (Listed each : page) {
      switch (each) {
        case Stored(DeclaredQueue queue) -> stored.add(queue);
        case Transient(StoredTap queue) -> json.add(QueueJson.of(queue));
      }
    }
    rates.measure(call, stored).forEach(each -> json.add(QueueJson.of(each)));
    return json;
  }

  private ObjectNode get(ManagementCall call) {
    String name = existing(call);
    return call.visible()
        .transientQueue(call.host(), name)
        .map(QueueJson::of)
        .orElseGet(() ->
            QueueJson.of(rates.measure(call, () -> List.of(describe(call, name))).getFirst()));
  }

  /** An autoscaler would take a missing depth for an empty queue, so that is an error. */
  private static QueueSummary describe(ManagementCall call, String name) {
    WebRequest request = call.request();
    var describe =
        DescribeQueueRequest.newBuilder().setName(ResourceNames.queue(call.host(), name)).build();
    QueueSummary summary =
        request
            .call(() -> call.node().broker().queues().describe(call.context(call.host()), describe))
            .getSummary();
    if (summary.getIncomplete()) {
      throw HttpProblem.of(BrokerErrors.unavailable("a partition of the queue did not respond"));
    }
    return summary;
  }

  private static WebResponse declare(ManagementCall call) {
    QueueSpec queue = RabbitJson.queue(call.host(), call.request().path("queue"), call.body());
    boolean isNew = !call.visible().hasQueue(call.host(), queue.name());
    call.run(client -> client.declareQueue(queue));
    return ManagementRoutes.declared(isNew);
  }

  private static WebResponse delete(ManagementCall call) {
    String name = existing(call);
    call.run(client ->
        client.deleteQueue(
            name, call.request().queryFlag("if-unused"), call.request().queryFlag("if-empty")));
    return WebResponse.noContent();
  }

  private static WebResponse purge(ManagementCall call) {
    String name = existing(call);
    call.run(client -> client.purge(name));
    return WebResponse.noContent();
  }
}
