package dev.funes.http.management;

import static dev.funes.http.management.ManagementRoutes.object;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.broker.DeadLetterSyntax;
import dev.funes.gateway.ArgumentTable;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.RabbitJson;
import dev.funes.http.management.QueueRates.Measured;
import dev.funes.proto.v1.DelayedRetry;
import dev.funes.proto.v1.QueueSummary;
import dev.funes.proto.v1.StoredTap;
import java.util.List;

/** Converts queues to and from RabbitMQ's JSON. */
final class QueueJson {

  private QueueJson() {}

  static ObjectNode of(Measured measured) {
    QueueSummary summary = measured.summary();
    DeclaredQueue queue = DeclaredQueue.of(summary.getQueue());
    ObjectNode json =
        RabbitJson.definition(queue)
            .put("type", RabbitJson.type(queue))
            .put("exclusive", queue.owner().isPresent())
            .put("state", summary.getIncomplete() ? "down" : "running");
    PolicyResource.putApplied(json, queue.queue().getPolicies());
    int deliveries = queue.queue().getSettings().getDeliveriesMax();
    if (deliveries < 0) {
      json.put("delivery_limit", "unlimited");
    } else {
      json.put("delivery_limit", deliveries - 1);
    }
    if (!summary.getIncomplete()) {
      json.put("consumers", summary.getConsumerCount()).setAll(depth(List.of(measured)));
      json.put("messages_dlx", unforwarded(summary))
          .put("messages_delayed", summary.getFigures().getDelayed());
      QueueRates.putStats(json, List.of(measured));
    }
    return json;
  }

  /** Only the node of its connection knows the depth of a transient queue. */
  static ObjectNode of(StoredTap queue) {
    return object()
        .put("name", queue.getName())
        .put("vhost", queue.getVirtualHost())
        .put("durable", false)
        .put("auto_delete", false)
        .put("exclusive", true)
        .put("type", "classic")
        .put("state", "running")
        .set(
            "arguments",
            ArgumentTable.parse(queue.getArguments()).orElse(ArgumentTable.EMPTY).json());
  }

  static ObjectNode depth(List<Measured> queues) {
    long ready = queues.stream().mapToLong(each -> each.summary().getFigures().getReady()).sum();
    long leased = queues.stream().mapToLong(each -> each.summary().getFigures().getLeased()).sum();
    long waiting =
        queues.stream()
            .map(Measured::summary)
            .mapToLong(each -> unforwarded(each) + retrying(each))
            .sum();
    return object()
        .put("messages", ready + leased + waiting)
        .put("messages_ready", ready)
        .put("messages_unacknowledged", leased);
  }

  private static long unforwarded(QueueSummary summary) {
    return DeadLetterSyntax.hasTarget(summary.getQueue().getSettings().getDeadLetters())
        ? summary.getFigures().getDead()
        : 0;
  }

  /** In other queues, delayed messages are those that RabbitMQ would hold in their exchange. */
  private static long retrying(QueueSummary summary) {
    return summary.getQueue().getSettings().getDelayedRetry() == DelayedRetry.DELAYED_RETRY_DISABLED
        ? 0
        : summary.getFigures().getDelayed();
  }
}
