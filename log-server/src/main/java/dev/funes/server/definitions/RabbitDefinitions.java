package dev.funes.server.definitions;

import dev.funes.broker.BrokerException;
import dev.funes.broker.DeclarationRules;
import dev.funes.broker.PrintableText;
import dev.funes.broker.exchange.RabbitClientQueues;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.policy.RabbitPolicies;
import dev.funes.proto.v1.BindingRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Policy;
import dev.funes.server.config.ConfigSection;
import dev.funes.server.config.YamlValue;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads RabbitMQ's exported definitions into the sections, and notes everything that it leaves out.
 */
final class RabbitDefinitions {

  private static final Set<String> CARRIED =
      Set.of(
          "vhosts",
          "users",
          "permissions",
          "topic_permissions",
          "exchanges",
          "queues",
          "bindings",
          "policies",
          "parameters");

  /** Global parameters that Funes has as settings of a node. */
  private static final Map<String, String> NODE_SETTINGS =
      Map.of(
          "mqtt_default_vhosts", "give the nodes mqtt-certificate-virtual-hosts",
          "mqtt_port_to_vhost_mapping",
              "give the nodes mqtt-virtual-host, or let clients log in as VHOST:USER");

  /** The prefix of the exchanges for RabbitMQ's own logs, traces and events. */
  private static final String INTERNAL_EXCHANGE = "amq.rabbitmq.";

  /** Every entry repeats the name of the virtual host. */
  private static final int HOST_CHARS_MAX = 255;

  private final DeclarationRules rules;
  private final Plan plan;
  private final RabbitHosts hosts;
  private final RabbitUsers users;
  private final RabbitRelease release;
  private final ExchangeSection exchanges;
  private final QueueSection queues;
  private final BindingSection bindings;
  private final PolicySection policies;
  private final Set<String> skipped = new HashSet<>();

  RabbitDefinitions(
      ClusterAccess cluster,
      Plan plan,
      ExchangeSection exchanges,
      QueueSection queues,
      BindingSection bindings,
      PolicySection policies) {
    this.rules = cluster.rules();
    this.hosts = new RabbitHosts(cluster, plan);
    this.users = new RabbitUsers(cluster, plan);
    this.release = new RabbitRelease(plan);
    this.plan = plan;
    this.exchanges = exchanges;
    this.queues = queues;
    this.bindings = bindings;
    this.policies = policies;
  }

  void read(ConfigSection file, @Nullable String onlyHost) {
    if (!plan.isReviewed() && Collections.disjoint(CARRIED, file.mapping().entries().keySet())) {
      throw Plan.invalid("the body must have one of " + String.join(", ", new TreeSet<>(CARRIED)));
    }
    // The export of one virtual host names it only at the top.
    String host =
        Objects.requireNonNullElse(
            file.optionalText("original_vhost_name"), ResourceNames.DEFAULT_VIRTUAL_HOST);
    if (host.length() > HOST_CHARS_MAX) {
      throw file.problem(
          "original_vhost_name", "must have at most " + HOST_CHARS_MAX + " characters");
    }
    noteOtherSections(file);
    release.read(file);
    if (onlyHost == null) {
      hosts.read(file, host);
      users.read(file);
    } else {
      hosts.readSettings(file, onlyHost);
      users.ignore(file);
    }
    // Without a review, an entry in the wrong virtual host would go unnoticed.
    Function<ConfigSection, String> hostOf =
        onlyHost != null
            ? _ -> onlyHost
            : entry -> entry.has("vhost") || !plan.isReviewed() ? entry.text("vhost") : host;
    read(file, exchanges.key(), exchanges, hostOf, this::exchange);
    read(file, queues.key(), queues, hostOf, this::queue);
    read(file, bindings.key(), bindings, hostOf, this::binding);
    read(file, policies.key(), policies, hostOf, (entry, in) -> policy(entry, in, false));
    read(file, "parameters", policies, hostOf, this::parameter);
  }

  private <T> void read(
      ConfigSection file,
      String key,
      Section<T> section,
      Function<ConfigSection, String> hostOf,
      BiFunction<ConfigSection, String, Optional<T>> reader) {
    for (ConfigSection entry : RabbitFormat.entries(file, key)) {
      plan.at(
          entry,
          () ->
              reader
                  .apply(entry, hostOf.apply(entry))
                  .ifPresent(value -> section.add(entry, value)));
    }
  }

  private void noteOtherSections(ConfigSection file) {
    for (String key : file.mapping().entries().keySet()) {
      if (!CARRIED.contains(key)
          && file.value(key) instanceof YamlValue.Sequence list
          && list.items().stream().allMatch(YamlValue.Mapping.class::isInstance)) {
        FileValues.entries(file, key).forEach(entry -> noteOther(key, entry));
      }
    }
  }

  private void noteOther(String section, ConfigSection entry) {
    String name =
        FileValues.text(entry, "name").or(() -> FileValues.text(entry, "user")).orElse("");
    String shown = PrintableText.of(section, YamlValue.SHOWN_CHARS_MAX) + " entry " + name;
    String setting = NODE_SETTINGS.get(name);
    if (setting == null) {
      plan.note(Plan.leftOut(entry, shown, "Funes has no equivalent"));
    } else {
      plan.warn(Plan.leftOut(entry, shown, setting));
    }
  }

  private Optional<ExchangeSection.Definition> exchange(ConfigSection entry, String host) {
    String name = FileValues.name(entry, "name");
    if (name.startsWith(INTERNAL_EXCHANGE)) {
      plan.note(
          Plan.leftOut(entry, "exchange " + Section.inHost(name, host), "Funes has no equivalent"));
      return Optional.empty();
    }
    return convert(
        entry,
        "exchange " + Section.inHost(name, host),
        ResourceNames.exchangeTopic(host, name),
        fields -> {
          Exchange exchange = rules.exchange(host, fields);
          rules.validate(exchange);
          return exchanges.declared(exchange);
        });
  }

  private Optional<QueueDefinition> queue(ConfigSection entry, String host) {
    String name = FileValues.name(entry, "name");
    String shown = "queue " + Section.inHost(name, host);
    if (RabbitClientQueues.contains(name) || name.startsWith("mqtt.share.")) {
      skipped.add(ResourceNames.queue(host, name));
      plan.warn(
          Plan.leftOut(
              entry,
              shown,
              "it belongs to one client, which must receive its waiting messages before the cutover, and subscribe again afterwards"));
      return Optional.empty();
    }
    return convert(
        entry,
        shown,
        ResourceNames.queue(host, name),
        fields -> {
          QueueDefinition queue = declared(entry, host, name, fields);
          rules
              .ignoredArguments(fields)
              .forEach(key ->
                  plan.note(
                      "line %d: the argument %s of %s has no effect"
                          .formatted(entry.mapping().line(), key, shown)));
          return queue;
        });
  }

  private QueueDefinition declared(
      ConfigSection entry, String host, String name, Map<String, ?> fields) {
    QueueDefinition queue =
        queues.declared(release.adapt(rules.queue(host, hosts.withQueueType(host, name, fields))));
    QueueDefinition existing = queues.find(queues.id(queue));
    if (existing == null) {
      return queue;
    }
    try {
      rules.requireEquivalent(existing.queue(), host, fields);
      return existing;
    } catch (BrokerException e) {
      // The comparison of the entry then rejects a setting that cannot change.
      plan.skip(entry, "a setting of queue " + Section.inHost(name, host), e.error().message());
      return queue;
    }
  }

  private Optional<BindingRequest> binding(ConfigSection entry, String host) {
    BindingRequest binding = rules.binding(host, FileValues.typed(entry.mapping()));
    String shown = "binding " + bindings.name(binding);
    if (skipped.contains(BindingSection.destination(binding))
        || skipped.contains(ResourceNames.exchangeTopic(host, binding.getExchange()))) {
      plan.note(Plan.leftOut(entry, shown, "one of its ends is missing"));
      return Optional.empty();
    }
    if (binding.getExchange().startsWith(INTERNAL_EXCHANGE)) {
      skip(entry, shown, "one of its ends is missing");
      return Optional.empty();
    }
    return Optional.of(binding);
  }

  private Optional<Policy> policy(ConfigSection entry, String host, boolean isOperator) {
    return policies.fromRabbit(entry, host, isOperator, (what, why) -> skip(entry, what, why));
  }

  private Optional<Policy> parameter(ConfigSection entry, String host) {
    switch (FileValues.text(entry, "component").orElse("")) {
      case RabbitPolicies.OPERATOR_COMPONENT -> {
        return policy(entry, host, true);
      }
      case "vhost-limits" ->
          hosts.requireNoLimits(host, FileValues.typed(entry.mapping()).get("value"));
      case "shovel", "federation-upstream", "federation-upstream-set" -> {
        if (!FileValues.text(entry, "name").orElse("").startsWith("funes-cutover")) {
          throw entry.problem(
              "component",
              "forwards messages, which Funes would not do; remove the entry, and replace it with a binding or a shovel that runs in RabbitMQ");
        }
      }
      default ->
          skip(
              entry,
              "parameters entry " + FileValues.text(entry, "name").orElse(""),
              "Funes has no equivalent");
    }
    return Optional.empty();
  }

  private <T> Optional<T> convert(
      ConfigSection entry, String shown, String resource, Function<Map<String, ?>, T> conversion) {
    try {
      return Optional.of(conversion.apply(FileValues.typed(entry.mapping())));
    } catch (BrokerException e) {
      if (!e.lacksFeature()) {
        throw e;
      }
      skipped.add(resource);
      skip(entry, shown, e.error().message());
      return Optional.empty();
    }
  }

  private void skip(ConfigSection entry, String what, String reason) {
    plan.skip(entry, what, reason);
  }
}
