package dev.funes.amqp.v1.management;

import dev.funes.amqp.channel.AmqpDeclarations;
import dev.funes.amqp.v1.link.Amqp10Exception;
import dev.funes.amqp.v1.link.NodeAddress;
import dev.funes.amqp.v1.message.AmqpTypes;
import dev.funes.amqp.v1.message.MessageSections;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.GatewayLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The requests for bindings. To remove one with arguments, a client lists those with its ends and
 * key, compares their arguments with its own, and deletes the location of the match. Thread-safe.
 */
record BindingRoutes(GatewayClient gateway) {
  private static final int LIST_BYTES_MAX = 4 << 20;
  private static final int ENTRY_BYTES = 200;

  CompletableFuture<Void> add(MessageSections request) {
    RequestFields body =
        RequestFields.of(
            request,
            "source",
            "destination_queue",
            "destination_exchange",
            "binding_key",
            "arguments");
    boolean toExchange = body.text("destination_queue").isEmpty();
    BindingSpec binding =
        AmqpDeclarations.binding(
            body.required("source"),
            body.required(destinationField(toExchange)),
            toExchange,
            body.text("binding_key").orElse(""),
            body.arguments());
    if (request.bodyValue() instanceof Map<?, ?> fields
        && fields.get("arguments") instanceof Map<?, ?> given) {
      ArgumentVariants.requireListed(given, arguments(binding));
    }
    return gateway.bind(binding);
  }

  CompletableFuture<List<Map<String, Object>>> list(String query) {
    return gateway
        .bindingsLike(binding(parameters(query.replace("+", "%20"), "&")))
        .thenApply(BindingRoutes::entries);
  }

  CompletableFuture<Void> remove(String segment) {
    Map<String, String> parameters = parameters(segment, ";");
    BindingSpec plain = binding(parameters);
    String hash = required(parameters, "args");
    return hash.isEmpty()
        ? gateway.unbind(plain)
        : gateway
            .bindingsLike(plain)
            .thenCompose(all ->
                Futures.all(
                    all.stream()
                        .filter(each -> hash(each).equals(hash))
                        .map(gateway::unbind)
                        .toList()));
  }

  private static List<Map<String, Object>> entries(List<BindingSpec> bindings) {
    List<Map<String, Object>> entries = new ArrayList<>();
    long bytes = 0;
    for (BindingSpec binding : bindings) {
      String location =
          "/bindings/src=%s;%s=%s;key=%s;args=%s"
              .formatted(
                  NodeAddress.encode(binding.exchange()),
                  binding.toExchange() ? "dste" : "dstq",
                  NodeAddress.encode(binding.destination()),
                  NodeAddress.encode(binding.routingKey()),
                  hash(binding));
      for (Map<String, @Nullable Object> arguments : ArgumentVariants.of(arguments(binding))) {
        bytes += ENTRY_BYTES + 2L * location.length() + arguments.toString().length();
        GatewayLimits.require("the bytes of a list of bindings", bytes, LIST_BYTES_MAX);
        entries.add(
            Map.of(
                "source",
                binding.exchange(),
                destinationField(binding.toExchange()),
                binding.destination(),
                "binding_key",
                binding.routingKey(),
                "arguments",
                arguments,
                "location",
                location));
      }
    }
    return entries;
  }

  private static Map<String, @Nullable Object> arguments(BindingSpec binding) {
    Map<String, @Nullable Object> arguments = new TreeMap<>();
    arguments.putAll(binding.arguments());
    arguments.putAll(binding.typed().values());
    binding.presentHeaders().forEach(name -> arguments.put(name, null));
    return arguments;
  }

  private static String hash(BindingSpec binding) {
    Map<String, @Nullable Object> arguments = arguments(binding);
    return arguments.isEmpty()
        ? ""
        : UUID.nameUUIDFromBytes(AmqpTypes.encode(arguments)).toString();
  }

  private static String destinationField(boolean toExchange) {
    return toExchange ? "destination_exchange" : "destination_queue";
  }

  private static BindingSpec binding(Map<String, String> parameters) {
    boolean toExchange = parameters.containsKey("dste");
    return AmqpDeclarations.binding(
        required(parameters, "src"),
        required(parameters, toExchange ? "dste" : "dstq"),
        toExchange,
        required(parameters, "key"),
        Map.of());
  }

  private static Map<String, String> parameters(String text, String separator) {
    Map<String, String> parameters = new HashMap<>();
    for (String parameter : text.split(separator, -1)) {
      String[] parts = parameter.split("=", 2);
      parameters.put(parts[0], parts.length == 2 ? NodeAddress.decode(parts[1]) : "");
    }
    return parameters;
  }

  private static String required(Map<String, String> parameters, String name) {
    return Optional.ofNullable(parameters.get(name))
        .orElseThrow(() -> Amqp10Exception.invalid("the parameter " + name + " is missing"));
  }
}
