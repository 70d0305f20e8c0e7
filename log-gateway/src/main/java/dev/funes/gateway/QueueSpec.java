package dev.funes.gateway;

import dev.funes.proto.v1.VirtualHost;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What a client declares about a queue.
 *
 * @param durable is only compared with later declarations: every queue that is not exclusive
 *     survives restarts
 * @param exclusive true if the queue belongs to one connection and ends with it
 * @param autoDelete true if the queue is deleted when its last consumer leaves
 */
public record QueueSpec(
    String name, boolean durable, boolean exclusive, boolean autoDelete, QueueArguments arguments) {

  /** Adds the default type of the virtual host, if the queue has none and can be of that type. */
  public QueueSpec in(VirtualHost host) {
    ArgumentTable table = arguments.table();
    // Protocols without arguments have settings but no table.
    if (!host.getQuorumByDefault()
        || !durable
        || exclusive
        || autoDelete
        || (table.isEmpty() && !arguments.isEmpty())
        || !table.text(DeclarationArguments.QUEUE_TYPE).orElse("undefined").equals("undefined")) {
      return this;
    }
    Map<String, Object> typed = new LinkedHashMap<>(table.values());
    typed.put(DeclarationArguments.QUEUE_TYPE, "quorum");
    String subject = GatewayException.subject("queue", host.getName(), name);
    return new QueueSpec(
        name, true, false, false, new DeclarationArguments(typed, subject).ofQueue());
  }
}
