package dev.funes.http.management;

import dev.funes.gateway.BindingRules;
import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.ExchangeSpec;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.JsonFields;
import dev.funes.gateway.QueueSpec;
import dev.funes.gateway.RabbitJson;
import dev.funes.http.web.HttpProblem;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Imports one definitions file. It reads the whole file, and compares it with what exists, before
 * it creates anything. Every step is idempotent, so a client can repeat an import that has failed.
 */
final class DefinitionsImport {

  private static final List<String> SUPPORTED =
      List.of(
          "users",
          "vhosts",
          "permissions",
          "topic_permissions",
          "exchanges",
          "queues",
          "bindings",
          "policies",
          "parameters");

  private record Name(String host, String name) {}

  private record Step(JsonFields entry, Runnable action) {
    void run() {
      try {
        action.run();
      } catch (GatewayException e) {
        throw e.getMessage().startsWith(entry.path())
            ? e
            : new GatewayException(e.kind(), entry.path() + ": " + e.getMessage());
      }
    }
  }

  private final ManagementCall call;
  private final Map<Name, QueueSpec> queues = new HashMap<>();
  private final Map<Name, ExchangeSpec> exchanges = new HashMap<>();
  private final List<Step> comparisons = new ArrayList<>();
  private final List<Step> creations = new ArrayList<>();

  DefinitionsImport(ManagementCall call) {
    this.call = call;
  }

  /** Returns warnings about what is imported differently. */
  List<String> run() {
    call.administer();
    JsonFields file = call.body();

    if (SUPPORTED.stream().noneMatch(file.json()::has)) {
      throw HttpProblem.invalid(
          "body", "the body must have one of " + String.join(", ", SUPPORTED));
    }
    AccountsImport accounts = new AccountsImport(call, file);
    PolicyImport policies = new PolicyImport(call, file);
    read(file, "exchanges", this::readExchange);
    read(file, "queues", this::readQueue);
    read(file, "bindings", this::readBinding);
    comparisons.forEach(Step::run);
    List<String> warnings = accounts.run();
    creations.forEach(Step::run);
    policies.run(); // Last, so that dead letters find their bindings.
    return warnings;
  }

  static boolean isReserved(String name) {
    return name.isEmpty() || name.startsWith("amq.");
  }

  private static void read(JsonFields file, String section, Consumer<JsonFields> reader) {
    file.children(section).forEach(entry -> new Step(entry, () -> reader.accept(entry)).run());
  }

  private void readExchange(JsonFields entry) {
    Name name = name(entry, "name");
    ExchangeSpec spec = RabbitJson.exchange(name.host, name.name, entry);
    boolean isNew = call.visible().isNewExchange(name.host, name.name);
    add(
        entry,
        name,
        isNew,
        spec,
        exchanges,
        () -> call.run(name.host, client -> client.declareExchange(spec)));
  }

  private void readQueue(JsonFields entry) {
    Name name = name(entry, "name");
    QueueSpec spec = RabbitJson.queue(name.host, name.name, entry);
    boolean isNew = !call.visible().hasQueue(name.host, name.name);
    add(
        entry,
        name,
        isNew,
        spec,
        queues,
        () -> call.run(name.host, client -> client.declareQueue(spec)));
  }

  private <T> void add(
      JsonFields entry,
      Name name,
      boolean isNew,
      T spec,
      Map<Name, T> known,
      Runnable declaration) {
    if (name.name.isEmpty() || (isNew && isReserved(name.name))) {
      throw entry.invalid("name", "must not be empty or start with 'amq.'");
    }
    if (!known.computeIfAbsent(name, _ -> spec).equals(spec)) {
      throw entry.invalid("name", "is also that of an earlier entry with other settings");
    }
    (isNew ? creations : comparisons).add(new Step(entry, declaration));
  }

  private void readBinding(JsonFields entry) {
    Name to = name(entry, "destination");
    BindingSpec spec = RabbitJson.binding(entry);
    if (spec.toExchange()) {
      var _ = exchangeType(entry, "destination");
    } else if (!queues.containsKey(to) && !call.visible().hasQueue(to.host, to.name)) {
      throw entry.invalid("destination", "is not a known queue: '" + to.name + "'");
    }
    GatewayLimits.requireKey("a binding key", spec.routingKey());
    BindingRules.validate(exchangeType(entry, "source"), spec);
    creations.add(new Step(entry, () -> call.run(to.host, client -> client.bind(spec))));
  }

  private ExchangeType exchangeType(JsonFields entry, String field) {
    Name name = name(entry, field);
    if (name.name.isEmpty()) {
      throw entry.invalid(field, "must not be the default exchange");
    }
    return Optional.ofNullable(exchanges.get(name))
        .map(ExchangeSpec::type)
        .or(() -> call.visible().exchange(name.host, name.name).map(Exchange::getType))
        .orElseThrow(() -> entry.invalid(field, "is not a known exchange: '" + name.name + "'"));
  }

  private Name name(JsonFields entry, String field) {
    Name name = new Name(call.hasHost() ? call.host() : entry.text("vhost"), entry.text(field));
    if (name.host.isEmpty()) {
      throw entry.invalid("vhost", "must not be empty");
    }
    GatewayLimits.requireName("vhost", name.host);
    GatewayLimits.requireName(field, name.name);
    return name;
  }
}
