package dev.funes.http.peer;

import dev.funes.http.peer.Step.Bind;
import dev.funes.http.peer.Step.DeclareQueue;
import dev.funes.http.peer.Step.DeliveryId;
import dev.funes.http.peer.Step.Publish;
import dev.funes.http.peer.Step.Settle;
import dev.funes.http.peer.Step.Settlement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Draws random steps. Each scenario leaves out some features, so that the others meet often. */
final class StepGenerator {
  enum Feature {
    QUORUM_QUEUES,
    POLICIES,
    PRIORITIES,
    LENGTH_LIMITS,
    TTLS,
    CONSUMERS,
    TRANSACTIONS
  }

  private static final List<String> QUEUES = List.of("q0", "q1", "q2", "q3", "q4");
  private static final List<String> EXCHANGES = List.of("e0", "e1", "e2", "e3");
  private static final String HASH = "x-consistent-hash";
  private static final List<String> KEYS = List.of("a", "b", "a.b", "a.b.c", "", "a..b", "q1");
  private static final List<String> PATTERNS =
      List.of("#", "*", "a.#", "a.*", "#.b", "*.b.#", "#.#.c", "a", "", "a.*.b");

  final Set<Feature> features = EnumSet.noneOf(Feature.class);

  private final Random random;
  private final Topology topology;
  private final ScenarioClient client;
  private final Map<String, Integer> ready;
  private final Map<String, Boolean> quorum = new TreeMap<>();
  private int messages;
  private int policies;

  StepGenerator(long seed, Topology topology, ScenarioClient client, Map<String, Integer> ready) {
    // Random alone starts similarly for consecutive seeds.
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.topology = topology;
    this.client = client;
    this.ready = ready;
    String without = System.getProperty("funes.differential.without", "");
    for (Feature feature : Feature.values()) {
      if (chance(55) && !without.contains(feature.name())) {
        features.add(feature);
      }
    }
  }

  /** Returns a step of the initial topology, or null once that is complete. */
  Step declaration(int index) {
    int queue = index - EXCHANGES.size();
    if (queue < 0) {
      return exchange(EXCHANGES.get(index));
    }
    if (queue < QUEUES.size()) {
      return queue(QUEUES.get(queue));
    }
    return queue < QUEUES.size() + 9 ? bind() : null;
  }

  Step next() {
    Step step = null;
    while (step == null) {
      int kind = random.nextInt(100);
      step = kind < 25 ? publish() : kind < 90 ? consumption() : change();
    }
    return step;
  }

  private Step consumption() {
    if (topology.queues.isEmpty()) {
      return null;
    }
    String queue = one(topology.queues.keySet());
    int channel = random.nextInt(Step.TRANSACTIONAL + (has(Feature.TRANSACTIONS) ? 1 : 0));
    int kind = random.nextInt(100);
    if (kind < 35) {
      return ready.get(queue) > 0 || chance(10) ? new Step.Get(channel, queue, chance(15)) : null;
    } else if (kind < 82) {
      return channel == Step.TRANSACTIONAL ? transaction() : settle(channel);
    } else if (kind < 92 && has(Feature.CONSUMERS)) {
      // The brokers take turns among several consumers differently.
      return client.consumers.containsKey(queue)
          ? new Step.Cancel(queue)
          : new Step.Consume(channel, queue, random.nextInt(4), chance(15));
    } else if (kind >= 92 && kind < 98) {
      return chance(30) ? new Step.Recover(channel) : new Step.CloseChannel(channel);
    }
    return kind >= 98 ? new Step.Purge(queue) : null;
  }

  private Step change() {
    int kind = random.nextInt(100);
    if (kind < 30) {
      return has(Feature.POLICIES) ? policy() : null;
    } else if (kind < 50) {
      return bind();
    } else if (kind < 62) {
      return topology.bindings.isEmpty() ? null : new Step.Unbind(one(topology.bindings));
    } else if (kind < 66) {
      return new Step.DeleteExchange(one(EXCHANGES), chance(30));
    } else if (kind < 76) {
      return exchange(one(EXCHANGES));
    }
    String queue = one(QUEUES);
    if (kind < 82) {
      // RabbitMQ has no conditional deletion of quorum queues.
      boolean isClassic = !topology.isQuorum(queue);
      return new Step.DeleteQueue(queue, isClassic && chance(25), isClassic && chance(25));
    }
    return topology.queues.containsKey(queue) && chance(50)
        ? topology.queues.get(queue)
        : queue(queue);
  }

  private Step exchange(String name) {
    Map<String, Object> arguments = new TreeMap<>();
    if (chance(30)) {
      arguments.put("alternate-exchange", one(EXCHANGES));
    }
    return new Step.DeclareExchange(
        name,
        one(List.of("direct", "direct", "topic", "topic", "fanout", "fanout", "headers", HASH)),
        arguments);
  }

  private DeclareQueue queue(String name) {
    DeclareQueue existing = topology.queues.get(name);
    // RabbitMQ fails a channel that has used a deleted queue of the other type with this name.
    boolean isQuorum = quorum.computeIfAbsent(name, _ -> has(Feature.QUORUM_QUEUES) && chance(50));
    boolean exclusive = existing != null ? existing.exclusive() : !isQuorum && chance(15);
    Map<String, Object> arguments = new TreeMap<>();
    if (exclusive && chance(60)) {
      return new DeclareQueue(name, true, arguments);
    }
    settings(isQuorum, 25).forEach((key, value) -> arguments.put("x-" + key, value));
    if (isQuorum) {
      arguments.put("x-queue-type", "quorum");
    } else if (has(Feature.PRIORITIES) && chance(60)) {
      arguments.put("x-max-priority", 1 + random.nextInt(6));
    }
    return new DeclareQueue(name, exclusive, arguments);
  }

  /** Returns settings by their keys in a policy. */
  private Map<String, Object> settings(boolean isQuorum, int percent) {
    Map<String, Object> settings = limits(isQuorum, percent);
    if (chance(70)) {
      boolean byName = chance(55);
      settings.put("dead-letter-exchange", byName ? "" : one(EXCHANGES));
      if (chance(byName ? 90 : 40)) {
        settings.put("dead-letter-routing-key", one(byName ? QUEUES : KEYS.subList(0, 3)));
      }
    }
    if (isQuorum && chance(15)) {
      settings.put("overflow", "reject-publish");
      settings.put("dead-letter-strategy", "at-least-once");
    } else if (has(Feature.LENGTH_LIMITS) && chance(isQuorum ? 10 : percent)) {
      settings.put("overflow", one(List.of("drop-head", "reject-publish", "reject-publish-dlx")));
    }
    return settings;
  }

  /** Returns settings that an operator policy may have too. */
  private Map<String, Object> limits(boolean isQuorum, int percent) {
    Map<String, Object> limits = new TreeMap<>();
    if (has(Feature.LENGTH_LIMITS) && chance(percent + 10)) {
      limits.put("max-length", one(List.of(0, 1, 2, 2, 3, 4, Step.UNREACHED)));
    }
    if (has(Feature.LENGTH_LIMITS) && chance(percent)) {
      limits.put("max-length-bytes", one(List.of(0, 8, 15, 20, 30, Step.UNREACHED)));
    }
    if (has(Feature.TTLS) && chance(percent + 10)) {
      limits.put("message-ttl", ttl());
    }
    if (isQuorum && chance(2 * percent)) {
      limits.put("delivery-limit", random.nextInt(4) - 1);
    }
    return limits;
  }

  private Step policy() {
    if (!topology.policies.isEmpty() && chance(30)) {
      Step.PutPolicy policy = one(topology.policies.values());
      return new Step.DeletePolicy(policy.kind(), policy.name());
    }
    boolean isOperator = chance(30);
    String applyTo =
        one(List.of("queues", "queues", "classic_queues", "quorum_queues", "all", "exchanges"));
    if (isOperator && !applyTo.endsWith("queues")) {
      return null;
    }
    boolean isQuorum = applyTo.equals("quorum_queues") || chance(25);
    Map<String, Object> definition = isOperator ? limits(isQuorum, 35) : settings(isQuorum, 30);
    if (applyTo.equals("exchanges")) {
      definition.clear();
    }
    if (!applyTo.endsWith("queues") && (definition.isEmpty() || chance(30))) {
      definition.put("alternate-exchange", one(EXCHANGES));
    }
    return definition.isEmpty()
        ? null
        : new Step.PutPolicy(
            isOperator ? "operator-policies" : "policies",
            "p" + random.nextInt(3),
            one(List.of("^.0$", "1", "[12]$", "^[eq][23]", "4", "^[eq][0-9]")),
            applyTo,
            // Among policies with the same priority, RabbitMQ's choice is undefined.
            random.nextInt(3) * 1_000 + policies++,
            definition);
  }

  private Step bind() {
    String source = chance(12) ? one(List.of("amq.direct", "amq.topic")) : one(EXCHANGES);
    String destination = one(chance(75) ? QUEUES : EXCHANGES);
    Step.DeclareExchange exchange = topology.exchanges.get(source);
    return switch (exchange == null ? "direct" : exchange.type()) {
      case "topic" -> new Bind(source, destination, one(PATTERNS), Map.of());
      case "headers" -> {
        Map<String, Object> arguments = headers();
        if (chance(80)) {
          arguments.put("x-match", one(List.of("all", "any", "all-with-x", "any-with-x")));
        }
        if (chance(20)) {
          arguments.put("x-first-death-reason", one(List.of("rejected", "maxlen", "expired")));
        }
        yield new Bind(source, destination, "", arguments);
      }
      // The brokers hash differently, so they agree only about a single destination.
      case HASH ->
          topology.bindings.stream()
              .filter(binding -> binding.source().equals(source))
              .findFirst()
              .orElse(new Bind(source, destination, "1", Map.of()));
      default -> new Bind(source, destination, one(KEYS.subList(0, 3)), Map.of());
    };
  }

  private Publish publish() {
    boolean byName = chance(40);
    List<String> keys = byName ? QUEUES : chance(70) ? KEYS.subList(0, 3) : KEYS;
    Map<String, Object> headers = headers();
    for (String header : List.of("CC", "BCC")) {
      if (chance(12)) {
        headers.put(
            header, IntStream.range(0, 1 + random.nextInt(2)).mapToObj(_ -> one(keys)).toList());
      }
    }
    return new Publish(
        (headers.containsKey("BCC") ? Publish.BLIND : "m")
            + messages++
            + "-".repeat(random.nextInt(7)),
        byName ? "" : one(topology.exchanges.keySet()),
        one(keys),
        has(Feature.PRIORITIES) && chance(80) ? random.nextInt(9) : null,
        has(Feature.TTLS) && chance(20) ? ttl() : null,
        headers);
  }

  private Map<String, Object> headers() {
    Map<String, Object> headers = new TreeMap<>();
    for (String name : List.of("h", "i", "x-j")) {
      if (chance(30)) {
        headers.put(name, one(List.of("u", "u", 7, true)));
      }
    }
    return headers;
  }

  private Settle settle(int channel) {
    List<DeliveryId> held = client.heldBy(channel);
    if (held.isEmpty()) {
      return null;
    }
    DeliveryId chosen = one(held);
    return chance(25)
        ? new Settle(
            channel,
            one(List.of(Settlement.ACK, Settlement.NACK, Settlement.NACK_REQUEUE)),
            held.stream().filter(id -> id.step() <= chosen.step()).toList())
        : new Settle(
            channel,
            chance(25) ? Settlement.REJECT : one(List.of(Settlement.values())),
            List.of(chosen));
  }

  private Step transaction() {
    List<Publish> publishes =
        IntStream.range(0, random.nextInt(4)).mapToObj(_ -> publish()).toList();
    Settle settle = chance(70) ? settle(Step.TRANSACTIONAL) : null;
    return new Step.Transaction(
        publishes, settle == null ? List.of() : List.of(settle), chance(75));
  }

  private Integer ttl() {
    return one(List.of(0, Step.SHORT_TTL_MILLIS, Step.UNREACHED));
  }

  private boolean has(Feature feature) {
    return features.contains(feature);
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  private <T> T one(Collection<T> choices) {
    return new ArrayList<>(choices).get(random.nextInt(choices.size()));
  }
}
