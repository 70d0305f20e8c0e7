package dev.funes.server.definitions;

import dev.funes.broker.DeadLetterSyntax;
import dev.funes.broker.exchange.DeadLetterNames;
import dev.funes.broker.exchange.DeadLetterNames.ClientName;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Queue;
import dev.funes.server.config.ConfigSection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a queue's dead-letter policy. The target is in the queue's virtual host by default.
 */
final class DeadLetterKeys {
  private static final String TARGET = "dead-letters";
  private static final String HOST = "dead-letter-vhost";
  private static final String ROUTING_KEY = "dead-letter-routing-key";

  private DeadLetterKeys() {}

  static DeadLetterPolicy parse(
      ConfigSection entry, DeadLetterPolicy base, @Nullable QueueDefinition existing, Plan plan) {
    Optional<DeadLetterPolicy> given =
        FileValues.text(entry, TARGET)
            .map(text ->
                DeadLetterSyntax.parse(text)
                    .orElseThrow(() -> entry.problem(TARGET, "must be " + DeadLetterSyntax.FORMS)));
    if (entry.has(HOST) && given.filter(DeadLetterKeys::hasTarget).isEmpty()) {
      throw entry.problem(HOST, "needs a queue or exchange in " + TARGET);
    }
    DeadLetterPolicy.Builder policy =
        given.map(each -> resolved(entry, each, existing, plan)).orElse(base).toBuilder();
    FileValues.text(entry, ROUTING_KEY).ifPresent(policy::setRoutingKey);
    return policy.setDiscardExpired(entry.flag("discard-expired", false)).build();
  }

  private static DeadLetterPolicy resolved(
      ConfigSection entry, DeadLetterPolicy given, @Nullable QueueDefinition existing, Plan plan) {
    String host = entry.has(HOST) ? FileValues.name(entry, HOST) : FileValues.host(entry);
    DeadLetterPolicy inHost = DeadLetterNames.stored(given, host);
    if (entry.has(HOST) || existing == null) {
      return inHost;
    }
    DeadLetterPolicy implied =
        DeadLetterNames.stored(given, DeadLetterNames.impliedHost(host, existing.queue(), given));
    if (!implied.equals(inHost)) {
      plan.note(
          "queue %s keeps its dead-letter target in vhost /; add '%s: /' to get the same on a new cluster, or name another virtual host there"
              .formatted(Section.inHost(existing.name(), host), HOST));
    }
    return implied;
  }

  static Fields addTo(Fields fields, QueueDefinition queue, ClusterAccess cluster) {
    DeadLetterPolicy policy = queue.queue().getSettings().getDeadLetters();
    boolean isBase = policy.equals(queue.base().getDeadLetters());
    ClientName target = target(queue, cluster);
    String text = DeadLetterSyntax.format(policy.toBuilder().setTarget(target.name()).build());
    String key = policy.hasRoutingKey() ? policy.getRoutingKey() : null;
    return fields
        .put(TARGET, text, isBase ? text : null)
        .put(HOST, target.virtualHost(), queue.host())
        .put(ROUTING_KEY, key, isBase ? key : null)
        .put("discard-expired", policy.getDiscardExpired(), false);
  }

  /** Returns the target by the name that clients use, or by its stored name if that is unknown. */
  static ClientName target(QueueDefinition queue, ClusterAccess cluster) {
    DeadLetterPolicy policy = queue.queue().getSettings().getDeadLetters();
    ClientName stored = new ClientName(queue.host(), policy.getTarget());
    if (!hasTarget(policy)) {
      return stored;
    }
    ClientName known =
        policy.getAction() == DeadLetterPolicy.Action.TO_QUEUE
            ? queueName(policy.getTarget(), queue.host(), cluster)
            : DeadLetterNames.exchange(policy.getTarget(), queue.host(), cluster.catalog());
    boolean isHashed = DeadLetterNames.stored(policy, queue.host()).equals(policy);
    return isHashed && known.name().equals(stored.name()) ? stored : known;
  }

  private static ClientName queueName(String target, String host, ClusterAccess cluster) {
    Queue queue = cluster.broker().queueLookup().byName(target);
    return Optional.ofNullable(queue)
        .flatMap(each -> cluster.gateway().flatMap(api -> api.rules().declaration(each)))
        .map(each ->
            new ClientName(
                QueueDefinition.host(each), each.getOrDefault("name", target).toString()))
        .orElseGet(() -> DeadLetterNames.derived(target, host));
  }

  private static boolean hasTarget(DeadLetterPolicy policy) {
    return policy.getAction() == DeadLetterPolicy.Action.TO_QUEUE
        || policy.getAction() == DeadLetterPolicy.Action.TO_EXCHANGE;
  }
}
