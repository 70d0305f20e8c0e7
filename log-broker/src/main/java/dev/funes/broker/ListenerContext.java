package dev.funes.broker;

import dev.funes.concurrent.Scheduler;
import dev.funes.time.ClusterTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * What a node provides to a {@link Listener}.
 *
 * @param executor for work that never blocks
 * @param timer for short periodic tasks, which end with the node
 * @param components protocol-specific settings and parts of the node, looked up by type
 */
public record ListenerContext(
    Broker broker, Executor executor, Scheduler timer, ClusterTime clock, List<Object> components) {
  public ListenerContext {
    components = List.copyOf(components);
  }

  /** Returns a context that also has this component. */
  public ListenerContext with(Object component) {
    List<Object> all = new ArrayList<>(components);
    all.add(component);
    return new ListenerContext(broker, executor, timer, clock, all);
  }

  /** Returns the address of a listener; empty if the node is not configured to run it. */
  public Optional<ListenerAddress> address(String listener) {
    return addresses(listener).stream().findFirst();
  }

  /** Returns all addresses of a protocol, the main one first. */
  public List<ListenerAddress> addresses(String protocol) {
    return components.stream()
        .filter(ListenerAddress.class::isInstance)
        .map(ListenerAddress.class::cast)
        .filter(address -> address.protocol().equals(protocol))
        .toList();
  }

  /** Returns the component of this type; throws IllegalStateException if the node has none. */
  public <T> T component(Class<T> type) {
    return find(type)
        .orElseThrow(() -> new IllegalStateException("expected a component " + type.getName()));
  }

  /** Returns the component of this type, if the node has one. */
  public <T> Optional<T> find(Class<T> type) {
    return components.stream().filter(type::isInstance).map(type::cast).findFirst();
  }
}
