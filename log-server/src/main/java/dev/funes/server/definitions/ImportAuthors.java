package dev.funes.server.definitions;

import dev.funes.broker.Grant;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.host.HostIntent;
import dev.funes.broker.host.HostResource;
import dev.funes.broker.policy.PolicyRules;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Policy;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.security.MqttTopicAccess;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.stream.Stream;

/**
 * Chooses the authors of the declarations that an import makes in one virtual host, and returns the
 * contexts to make them with. A file in the format of Funes keeps its user as the author.
 *
 * <p>A lasting author may forward anything within the virtual host. A declaration therefore gets
 * one only if the importer itself may forward all that the declaration can ever reach.
 *
 * @param cluster the access for the entry
 */
record ImportAuthors(ClusterAccess cluster, Plan plan, String host) {
  static final String REPLACED = "author: replaces one that may no longer forward";

  /** Allows nothing more than the importer's own grant. */
  private record Authorship(Grant own, String host, boolean lasts, boolean isConfined)
      implements Grant {
    @Override
    public boolean allows(Operation operation, Resource resource) {
      return own.allows(operation, resource);
    }

    @Override
    public void describe(Author.Builder author) {
      author.setVirtualHost(host).setLasting(lasts).setConfined(isConfined);
    }
  }

  RequestContext of(Exchange exchange) {
    if (!applies() || !exchange.hasAlternateExchange()) {
      return cluster.context();
    }
    String subject = "exchange " + Section.inHost(exchange.getName(), host);
    String alternate = exchange.getAlternateExchange();
    boolean lasts = !alternate.isEmpty() || writesEveryQueue();
    warnUnless(lasts && isWithin(exchange.getTopic(), topic(alternate)), subject);
    return context(lasts, alternate.isEmpty());
  }

  RequestContext of(QueueDefinition queue) {
    String exchange = queue.deadLetterExchange().orElse(null);
    if (!applies() || exchange == null) {
      return cluster.context();
    }
    String subject = "queue " + Section.inHost(queue.name(), host);
    DeadLetterPolicy policy = queue.queue().getSettings().getDeadLetters();
    String key = policy.getRoutingKey();
    boolean reachesAny = exchange.isEmpty() && !policy.hasRoutingKey();
    String source = queue.queue().getTopic();
    String target =
        exchange.isEmpty() && !reachesAny ? ResourceNames.queue(host, key) : topic(exchange);
    ClusterAccess user =
        cluster.in(host, HostIntent.of(HostIntent.Kind.USE, queue.name(), exchange, key));
    boolean lasts =
        user.allows(Operation.READ, Resource.group(queue.queue().getName()))
            && user.allows(Operation.READ, Resource.topic(source))
            && (reachesAny
                ? writesEveryQueue()
                : user.allows(Operation.WRITE, Resource.topic(target)));
    warnUnless(lasts && isWithin(source, target), subject);
    return context(lasts, reachesAny);
  }

  RequestContext ofBinding(String name, String exchange, String targetTopic) {
    if (!applies()) {
      return cluster.context();
    }
    // Otherwise a permission decides, or rules allow only some keys of the source.
    boolean readsAll = byRule(Operation.READ, Resource.topic(topic(exchange)));
    warnUnless(
        (readsAll || importer().getLasting()) && isWithin(topic(exchange), targetTopic),
        "binding " + name);
    return readsAll ? context(true, false) : cluster.context();
  }

  /** A policy can reach any queue or exchange, including later ones. */
  RequestContext ofPolicies(List<Policy> policies) {
    if (!applies()) {
      return cluster.context();
    }
    Resource exchanges = Resource.topic(any(ResourceNames.exchangePrefix(host)));
    String queues = any(ResourceNames.queuePrefix(host));
    boolean lasts =
        importer().getLasting()
            || cluster.isAdministrator()
            || (writesEveryQueue()
                && byRule(Operation.WRITE, exchanges)
                && Stream.of(exchanges, Resource.topic(queues), Resource.group(queues))
                    .allMatch(each -> byRule(Operation.READ, each)));
    boolean isConfined = false;
    for (Policy policy : policies) {
      if (PolicyRules.forwards(policy)) {
        String subject = Section.inHost(PolicyRules.describe(policy), host);
        warnUnless(lasts, subject);
        isConfined = true;
      }
    }
    return context(lasts, isConfined);
  }

  /** True if a binding has stopped, so that repeating it repairs it. */
  boolean replaces(StoredBinding binding, String targetTopic) {
    Author author = binding.getAuthor();
    Resource source = Resource.topic(binding.getSourceTopic());
    // Rules for MQTT topics can allow a binding without a rule for its exchange.
    return hasLost(author, Operation.WRITE, Resource.topic(targetTopic))
        || (!source.equals(MqttTopicAccess.LOG) && hasLost(author, Operation.READ, source));
  }

  boolean replaces(Policy policy) {
    return PolicyRules.targetTopics(policy).stream()
        .anyMatch(topic -> hasLost(policy.getAuthor(), Operation.WRITE, Resource.topic(topic)));
  }

  private boolean hasLost(Author author, Operation operation, Resource resource) {
    return cluster.isImport()
        && !cluster.broker().authorizer().allowsAuthor(author, operation, resource);
  }

  private boolean applies() {
    return cluster.isImport() && !importer().getPrincipal().isEmpty();
  }

  /** Unlike a rule, a permission on the default exchange covers every queue. */
  private boolean writesEveryQueue() {
    return cluster.isAdministrator()
        || cluster.context().grant().allows(Operation.WRITE, Resource.topic(topic("")))
        || byRule(Operation.WRITE, Resource.topic(any(ResourceNames.queuePrefix(host))));
  }

  /** No name contains an asterisk, so only a rule for the whole prefix matches the result. */
  private static String any(String prefix) {
    return prefix + "**";
  }

  private boolean byRule(Operation operation, Resource resource) {
    return cluster.with(Grant.NONE).allows(operation, resource);
  }

  private boolean isWithin(String... topics) {
    return Stream.of(topics)
        .allMatch(topic -> HostResource.isWithin(cluster.broker(), host, topic));
  }

  private void warnUnless(boolean lasts, String subject) {
    String user = importer().getPrincipal();
    if (!lasts && !cluster.isSuperUser(user)) {
      plan.warn(
          "%s forwards only while %s has the access rules for it, because it can reach beyond those rules or its vhost"
              .formatted(subject, user));
    }
  }

  private Author importer() {
    return cluster.broker().authorizer().author(cluster.context());
  }

  private String topic(String exchange) {
    return ResourceNames.exchangeTopic(host, exchange);
  }

  private RequestContext context(boolean lasts, boolean isConfined) {
    RequestContext own = cluster.context();
    return own.withGrant(new Authorship(own.grant(), host, lasts, isConfined));
  }
}
