package dev.funes.gateway;

import java.util.Map;
import java.util.Set;

/**
 * A binding from an exchange to a queue or another exchange. All components identify it.
 *
 * @param arguments for a headers exchange: the headers to match, as text, and {@code x-match},
 *     which is {@code all} (the default), {@code any}, {@code all-with-x} or {@code any-with-x}
 * @param presentHeaders for a headers exchange: the headers that match with any value
 */
public record BindingSpec(
    String exchange,
    String destination,
    boolean toExchange,
    String routingKey,
    Map<String, String> arguments,
    Set<String> presentHeaders) {}
