package dev.funes.gateway;

import dev.funes.proto.v1.Binding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A binding from an exchange to a queue or another exchange. All components identify it.
 *
 * @param arguments for a headers exchange: the headers to match, as text, and {@code x-match},
 *     which is {@code all} (the default), {@code any}, {@code all-with-x} or {@code any-with-x}
 * @param presentHeaders for a headers exchange: the headers that match with any value
 * @param typed both with their declared types; empty if those are unknown
 */
public record BindingSpec(
    String exchange,
    String destination,
    boolean toExchange,
    String routingKey,
    Map<String, String> arguments,
    Set<String> presentHeaders,
    ArgumentTable typed) {

  /** Describes a binding whose arguments are text, and match headers of any type. */
  public BindingSpec(
      String exchange,
      String destination,
      boolean toExchange,
      String routingKey,
      Map<String, String> arguments,
      Set<String> presentHeaders) {
    this(
        exchange,
        destination,
        toExchange,
        routingKey,
        arguments,
        presentHeaders,
        ArgumentTable.EMPTY);
  }

  /** Returns the declarations that a binding stands for, which differ only in their types. */
  public static List<BindingSpec> of(String exchange, Binding binding) {
    List<ArgumentTable> tables =
        binding.getTypedArgumentsList().stream()
            .flatMap(json -> ArgumentTable.parse(json).stream())
            .toList();
    return (tables.isEmpty() ? List.of(ArgumentTable.EMPTY) : tables)
        .stream()
            .map(table ->
                new BindingSpec(
                    exchange,
                    binding.getDestination(),
                    binding.getDestinationType() == Binding.DestinationType.EXCHANGE,
                    binding.getRoutingKey(),
                    binding.getArgumentsMap(),
                    Set.copyOf(binding.getPresentHeadersList()),
                    table))
            .toList();
  }

  /** Adds the values of the arguments with their types. Throws LIMIT if they are too large. */
  public BindingSpec withTypes(Map<String, Object> values) {
    Map<String, @Nullable Object> table = new LinkedHashMap<>(values);
    new TreeSet<>(presentHeaders).forEach(name -> table.put(name, null));
    return new BindingSpec(
        exchange,
        destination,
        toExchange,
        routingKey,
        arguments,
        presentHeaders,
        ArgumentTable.of(table));
  }
}
