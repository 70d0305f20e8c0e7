package dev.funes.broker.diagnostics;

import dev.funes.broker.Broker;
import dev.funes.broker.InternalNames;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.queue.engine.QueueStateFigures;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.DescribeExchangeRequest;
import dev.funes.proto.v1.DescribeExchangeResponse;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.Finding;
import dev.funes.proto.v1.OverflowPolicy;
import dev.funes.proto.v1.QueueFigures;
import dev.funes.proto.v1.QueuePartition;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.Route;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reports stopped routes, full queues, records that wait for a target, and rejected messages. */
final class RoutingRules {
  private static final int REPORTED_MAX = 20;

  private RoutingRules() {}

  /** Checks the routes of the whole cluster. */
  static List<Finding> check(Broker broker) {
    FindingCollector findings = new FindingCollector();
    reportStopped(broker.exchanges().routes().stopped(), true, findings);
    return findings.list();
  }

  /** Checks the queues that this node leads. */
  static List<Finding> check(List<QueueStateFigures> led) {
    FindingCollector findings = new FindingCollector();
    for (QueueStateFigures each : led) {
      String queue = each.queue().getName();
      if (InternalNames.isRouter(queue)) {
        each.partitions().stream()
            .map(QueuePartition::getForwardingProblem)
            .filter(problem -> !problem.isEmpty())
            .findFirst()
            .ifPresent(problem -> reportWait(each.queue().getTopic(), problem, findings));
      } else if (queue.startsWith(ResourceNames.REJECTED_PREFIX)) {
        reportRejected(
            queue,
            each.partitions().stream().mapToLong(part -> part.getFigures().getReady()).sum(),
            findings);
      } else if (each.partitions().stream()
          .anyMatch(part -> rejects(each.queue().getSettings(), part.getFigures()))) {
        findings
            .warning(
                "full-queues",
                "Queue %s is at its length limit, and rejects messages.".formatted(queue))
            .advice(
                "'funes explain queue %1$s' says why it is not consumed, and 'funes queue alter %1$s' raises the limit."
                    .formatted(queue));
      }
    }
    return findings.list().stream().limit(REPORTED_MAX).toList();
  }

  /** A limit on bytes rejects before it is reached, by up to the size of a message. */
  private static boolean rejects(QueueSettings settings, QueueFigures figures) {
    long bytesMax = settings.getLengthBytesMax();
    return settings.getOverflow() != OverflowPolicy.OVERFLOW_POLICY_DROP_HEAD
        && figures.getReady() > 0
        && ((settings.getLengthMax() >= 0 && figures.getReady() >= settings.getLengthMax())
            || (bytesMax >= 0
                && figures.getReadyBytes() / figures.getReady()
                    > bytesMax - figures.getReadyBytes()));
  }

  /** Adds the stopped routes from or to a queue or topic to its explanation. */
  static ExplainResponse withStopped(Broker broker, String name, ExplainResponse explained) {
    FindingCollector findings = new FindingCollector();
    reportStopped(
        broker.exchanges().routes().stopped().stream()
            .filter(route -> route.getKind() != Route.Kind.POLICY)
            .filter(route -> route.getSource().equals(name) || route.getTarget().equals(name))
            .toList(),
        false,
        findings);
    return merged(findings, explained);
  }

  /** Also adds why the records of an exchange's topic wait. Fails only if the explanation does. */
  static CompletableFuture<ExplainResponse> ofTopic(
      Broker broker,
      RequestContext context,
      String topic,
      CompletableFuture<ExplainResponse> explanation) {
    return explanation.thenCompose(explained ->
        problem(broker, context, topic)
            .thenApply(problem -> {
              FindingCollector findings = new FindingCollector();
              if (!problem.isEmpty()) {
                reportWait(topic, problem, findings);
              }
              return withStopped(broker, topic, merged(findings, explained));
            }));
  }

  /**
   * Adds why records wait in the exchanges to which a queue is bound, as far as the caller may
   * know.
   */
  static CompletableFuture<ExplainResponse> withWaits(
      Broker broker, RequestContext context, String queue, ExplainResponse explained) {
    List<String> topics =
        ExchangeEntries.bindingsToQueue(broker.catalog().current(), broker.queueLookup(), queue)
            .stream()
            .map(entry -> ExchangeEntries.binding(entry).getSourceTopic())
            .distinct()
            .limit(REPORTED_MAX)
            .toList();
    return Futures.results(topics.stream().map(topic -> problem(broker, context, topic)).toList())
        .thenApply(problems -> {
          FindingCollector findings = new FindingCollector();
          for (int i = 0; i < topics.size(); i++) {
            if (!problems.get(i).isEmpty()) {
              reportWait(topics.get(i), problems.get(i), findings);
            }
          }
          return merged(findings, explained);
        });
  }

  private static CompletableFuture<String> problem(
      Broker broker, RequestContext context, String topic) {
    CatalogEntry entry = broker.catalog().current().get(CatalogKind.EXCHANGE, topic);
    if (entry == null) {
      return CompletableFuture.completedFuture("");
    }
    Exchange exchange = ExchangeEntries.exchange(entry);
    var request =
        DescribeExchangeRequest.newBuilder()
            .setVirtualHost(exchange.getVirtualHost())
            .setName(exchange.getName())
            .build();
    return DiagnosticSources.read(() -> broker.exchanges().describe(context, request))
        .thenApply(found -> found.map(DescribeExchangeResponse::getRoutingProblem).orElse(""))
        .exceptionally(_ -> "");
  }

  private static ExplainResponse merged(FindingCollector findings, ExplainResponse explained) {
    if (findings.isEmpty()) {
      return explained;
    }
    findings.addAll(
        explained.getFindingsList().stream()
            .filter(each -> !each.getCode().equals("healthy"))
            .toList());
    return findings.explanation(explained.getFiguresList());
  }

  /**
   * @param isNamed false if the caller may not know the other end of a route
   */
  private static void reportStopped(
      List<Route> stopped, boolean isNamed, FindingCollector findings) {
    if (stopped.isEmpty()) {
      return;
    }
    Route first = stopped.getFirst();
    findings
        .problem(
            "stopped-routes",
            "%s %s stopped, so publishes fail and stored messages wait. For %s, %s."
                .formatted(
                    FindingPhrases.count(stopped.size(), "route"),
                    FindingPhrases.verb(stopped, "is", "are"),
                    isNamed
                        ? "the one from " + FindingPhrases.quoted(first.getSource())
                        : "route " + first.getId(),
                    first.getProblem()))
        .advice(
            "List them with 'funes route list --stopped'. Then run 'funes route take-over' or 'funes route delete'.");
  }

  private static void reportWait(String topic, String problem, FindingCollector findings) {
    findings
        .warning(
            "routing-waits", "Records of topic %s wait to be routed: %s.".formatted(topic, problem))
        .advice(
            "Make room in a full queue, or see 'funes route list --stopped'. The records are retried every second, and later ones wait too once 1,000 do.");
  }

  private static void reportRejected(String queue, long count, FindingCollector findings) {
    if (count > 0) {
      findings
          .warning(
              "rejected-messages",
              "Queue %s has %s that could not be delivered."
                  .formatted(queue, FindingPhrases.count(count, "message")))
          .advice(
              "Read them with 'funes queue peek %1$s'; the header funes-rejected has the cause. 'funes queue redrive QUEUE --from %1$s' sends them back, and 'funes queue purge %1$s' removes them."
                  .formatted(queue));
    }
  }
}
