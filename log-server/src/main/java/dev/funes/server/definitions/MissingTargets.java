package dev.funes.server.definitions;

import dev.funes.broker.exchange.DeadLetterNames.ClientName;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Exchange;
import dev.funes.security.Operation;
import dev.funes.security.Resource;

/**
 * Reports the entries that forward messages to something that does not exist. These are notes
 * rather than errors, because a client may declare the target later.
 */
record MissingTargets(
    ClusterAccess cluster, Plan plan, ExchangeSection exchanges, QueueSection queues) {
  void report() {
    queues.listed().forEach(this::checkDeadLetters);
    exchanges.listed().forEach(this::checkAlternate);
  }

  private void checkDeadLetters(QueueDefinition queue) {
    DeadLetterPolicy policy = queue.queue().getSettings().getDeadLetters();
    if (policy.getAction() != DeadLetterPolicy.Action.TO_EXCHANGE) {
      return;
    }
    ClientName target = DeadLetterKeys.target(queue, cluster);
    String source = "queue " + queues.name(queue);
    if (isMissing(target, ResourceNames.deadLetterTopic(policy.getTarget()))) {
      note(source, "dead-letter exchange", target);
    } else if (target.name().isEmpty() && policy.hasRoutingKey()) {
      String id = ResourceNames.queue(target.virtualHost(), policy.getRoutingKey());
      if (!queues.isListed(id)
          && cluster.allows(Operation.DESCRIBE, Resource.group(id))
          && cluster.broker().queueLookup().byName(id) == null) {
        note(
            source,
            "dead-letter queue",
            new ClientName(target.virtualHost(), policy.getRoutingKey()));
      }
    }
  }

  private void checkAlternate(ExchangeSection.Definition entry) {
    Exchange exchange = entry.exchange();
    var target = new ClientName(exchange.getVirtualHost(), exchange.getAlternateExchange());
    if (isMissing(target, ResourceNames.exchangeTopic(target.virtualHost(), target.name()))) {
      note("exchange " + exchanges.name(entry), "alternate exchange", target);
    }
  }

  private boolean isMissing(ClientName exchange, String topic) {
    return !exchange.name().isEmpty()
        && !exchanges.isListed(topic)
        && cluster.allows(Operation.DESCRIBE, Resource.topic(topic))
        && cluster.catalog().get(CatalogKind.EXCHANGE, topic) == null
        && cluster
            .gateway()
            .flatMap(api -> api.rules().builtIn(exchange.virtualHost(), exchange.name()))
            .isEmpty();
  }

  private void note(String source, String role, ClientName target) {
    plan.note(
        "%s: its %s %s is neither in the file nor in the cluster"
            .formatted(source, role, Section.inHost(target.name(), target.virtualHost())));
  }
}
