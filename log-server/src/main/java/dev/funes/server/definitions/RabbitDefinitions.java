package dev.funes.server.definitions;

import dev.funes.broker.BrokerException;
import dev.funes.broker.DeclarationRules;
import dev.funes.broker.PrintableText;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.policy.RabbitPolicies;
import dev.funes.proto.v1.BindingRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Policy;
import dev.funes.server.config.ConfigSection;
import dev.funes.server.config.YamlValue;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;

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

  /**
   * The gateway has one error code for these and for malformed entries, which must fail the file.
   */
  private static final Pattern UNSUPPORTED =
      Pattern.compile("does not support|not a supported|start with 'amq\\.'");

  /** Every entry repeats the name of the virtual host. */
  private static final int HOST_CHARS_MAX = 255;

  private final DeclarationRules rules;
  private final Plan plan;
  private final RabbitHosts hosts;
  private final RabbitUsers users;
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
    this.plan = plan;
    this.exchanges = exchanges;
    this.queues = queues;
    this.bindings = bindings;
    this.policies = policies;
  }

  void read(ConfigSection file) {
    // The export of one virtual host names it only at the top.
    String host =
        Objects.requireNonNullElse(
            file.optionalText("original_vhost_name"), ResourceNames.DEFAULT_VIRTUAL_HOST);
    if (host.length() > HOST_CHARS_MAX) {
      throw file.problem(
          "original_vhost_name", "must have at most " + HOST_CHARS_MAX + " characters");
    }
    file.mapping()
        .entries()
        .forEach(
            (key, entry) -> {
              if (!CARRIED.contains(key)
                  && entry.value() instanceof YamlValue.Sequence list
                  && list.items().stream().allMatch(YamlValue.Mapping.class::isInstance)) {
                FileValues.entries(file, key)
                    .forEach(
                        each ->
                            skip(
                                each,
                                PrintableText.of(key, YamlValue.SHOWN_CHARS_MAX)
                                    + " entry "
                                    + FileValues.text(each, "name")
                                        .or(() -> FileValues.text(each, "user"))
                                        .orElse(""),
                                "Funes has no equivalent"));
              }
            });
    hosts.read(file, host);
    users.read(file);
    read(file, exchanges.key(), exchanges, host, this::exchange);
    read(file, queues.key(), queues, host, this::queue);
    read(file, bindings.key(), bindings, host, this::binding);
    read(file, policies.key(), policies, host, (entry, in) -> policy(entry, in, false));
    read(file, "parameters", policies, host, this::parameter);
  }

  private <T> void read(
      ConfigSection file,
      String key,
      Section<T> section,
      String host,
      BiFunction<ConfigSection, String, Optional<T>> reader) {
    for (ConfigSection entry : FileValues.entries(file, key)) {
      plan.at(
          entry.mapping().line(),
          key,
          () ->
              reader
                  .apply(entry, entry.has("vhost") ? entry.text("vhost") : host)
                  .ifPresent(value -> section.add(entry, value)));
    }
  }

  private Optional<ExchangeSection.Definition> exchange(ConfigSection entry, String host) {
    String name = FileValues.name(entry, "name");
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
    return convert(
        entry,
        shown,
        ResourceNames.queue(host, name),
        fields -> {
          QueueDefinition queue =
              queues.declared(rules.queue(host, hosts.withQueueType(host, name, fields)));
          if (rules.isClientState(queue.queue()) || name.startsWith("mqtt-subscription-")) {
            throw Plan.invalid(
                "Funes does not support declaring the queue of a client's subscription");
          }
          rules
              .ignoredArguments(fields)
              .forEach(
                  key ->
                      plan.note(
                          "line %d: the argument %s of %s has no effect"
                              .formatted(entry.mapping().line(), key, shown)));
          return queue;
        });
  }

  private Optional<BindingRequest> binding(ConfigSection entry, String host) {
    BindingRequest binding = rules.binding(host, FileValues.typed(entry.mapping()));
    if (skipped.contains(BindingSection.destination(binding))
        || skipped.contains(ResourceNames.exchangeTopic(host, binding.getExchange()))
        || binding.getExchange().startsWith("amq.rabbitmq.")) {
      skip(entry, "binding " + bindings.name(binding), "one of its ends is missing");
      return Optional.empty();
    }
    return Optional.of(binding);
  }

  private Optional<Policy> policy(ConfigSection entry, String host, boolean isOperator) {
    return policies.fromRabbit(entry, host, isOperator, (what, why) -> skip(entry, what, why));
  }

  private Optional<Policy> parameter(ConfigSection entry, String host) {
    if (FileValues.text(entry, "component").orElse("").equals(RabbitPolicies.OPERATOR_COMPONENT)) {
      return policy(entry, host, true);
    }
    skip(
        entry,
        "parameters entry " + FileValues.text(entry, "name").orElse(""),
        "Funes has no equivalent");
    return Optional.empty();
  }

  private <T> Optional<T> convert(
      ConfigSection entry, String shown, String resource, Function<Map<String, ?>, T> conversion) {
    try {
      return Optional.of(conversion.apply(FileValues.typed(entry.mapping())));
    } catch (BrokerException e) {
      if (!UNSUPPORTED.matcher(e.error().message()).find()) {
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
