package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.Calls.await;

import dev.funes.broker.Topology;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;

/**
 * Keeps an {@link ExchangeRouter} running for each exchange whose first partition this node leads.
 * Not thread-safe.
 */
final class ExchangeRouters implements Workers.Task {
  private final ForwardContext node;
  private final ForwardMeters meters;
  private final Workers workers;

  /** By the id of the exchange's entry. */
  private Map<Long, Future<?>> running = Map.of();

  ExchangeRouters(ForwardContext node, ForwardMeters meters, Workers workers) {
    this.node = node;
    this.meters = meters;
    this.workers = workers;
  }

  @Override
  public void run() throws InterruptedException {
    List<CatalogEntry> exchanges = node.routes().catalog().scan(CatalogKind.EXCHANGE, "");
    Map<Long, Future<?>> led = new HashMap<>();
    if (!exchanges.isEmpty()) {
      Topology topology = await(node.broker().topology().describe(node.own()));
      for (CatalogEntry exchange : exchanges) {
        Topic topic = topology.view().topic(exchange.topicId());
        NodeId leader = topic == null ? null : topology.replicasOf(topic.partition(0)).leader();
        if (topology.self().equals(leader)) {
          Future<?> router = running.get(exchange.id());
          led.put(exchange.id(), router == null || router.isDone() ? start(exchange) : router);
        }
      }
    }
    running.forEach(
        (id, router) -> {
          if (!led.containsKey(id)) {
            router.cancel(true);
          }
        });
    running = led;
  }

  private Future<?> start(CatalogEntry exchange) {
    return workers.start("route " + exchange.name(), new ExchangeRouter(node, meters, exchange));
  }
}
