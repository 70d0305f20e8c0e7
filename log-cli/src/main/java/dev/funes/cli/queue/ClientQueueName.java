package dev.funes.cli.queue;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cli.common.Terminal;
import dev.funes.client.QueueInfo;

/** The name under which messaging clients know a queue. */
record ClientQueueName(String virtualHost, String name, boolean isDeclared) {
  static ClientQueueName of(QueueInfo queue) {
    String host = queue.attributes().getOrDefault(QueueAttributes.VIRTUAL_HOST, "");
    String name = queue.attributes().getOrDefault(QueueAttributes.DECLARED_NAME, "");
    return ResourceNames.isDeclaredAs(queue.name(), host, name)
        ? new ClientQueueName(host, name, true)
        : new ClientQueueName(ResourceNames.DEFAULT_VIRTUAL_HOST, queue.name(), false);
  }

  /** Returns the name for people, with its virtual host unless that is the default. */
  String shown() {
    return Terminal.printable(
        virtualHost.equals(ResourceNames.DEFAULT_VIRTUAL_HOST)
            ? name
            : name + " (vhost " + virtualHost + ")");
  }
}
