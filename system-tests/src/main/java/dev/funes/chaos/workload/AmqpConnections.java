package dev.funes.chaos.workload;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import dev.funes.chaos.history.QueueOp.Queue;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Connects RabbitMQ's Java client to any node, and declares the workload's exchange and queue. */
record AmqpConnections(Supplier<String> servers) {
  static final String EXCHANGE = "chaos-exchange";
  static final int TIMEOUT_MILLIS = 10_000;
  static final long RETRY_MILLIS = 300;

  private static final int CONNECT_MILLIS = 2_000;
  private static final int HEARTBEAT_SECONDS = 5;

  /** The caller aborts the channel's connection. */
  Channel open() throws IOException, TimeoutException {
    ConnectionFactory factory = new ConnectionFactory();
    factory.setAutomaticRecoveryEnabled(false);
    factory.setConnectionTimeout(CONNECT_MILLIS);
    factory.setChannelRpcTimeout(TIMEOUT_MILLIS);
    factory.setRequestedHeartbeat(HEARTBEAT_SECONDS);
    factory.setThreadFactory(Thread.ofPlatform().name("amqp").daemon().factory());
    Connection connection = factory.newConnection(Address.parseAddresses(servers.get()));
    try {
      Channel channel = connection.createChannel();
      channel.exchangeDeclare(EXCHANGE, "fanout", true);
      channel.queueDeclare(Queue.AMQP.queueName(), true, false, false, Map.of());
      channel.queueBind(Queue.AMQP.queueName(), EXCHANGE, "");
      return channel;
    } catch (IOException | RuntimeException e) {
      connection.abort(CONNECT_MILLIS);
      throw e;
    }
  }

  static void close(Channel channel) {
    channel.getConnection().abort(CONNECT_MILLIS);
  }
}
