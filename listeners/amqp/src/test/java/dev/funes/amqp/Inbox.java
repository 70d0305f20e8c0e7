package dev.funes.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A consumer that collects its deliveries. */
final class Inbox {
  final BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
  final CompletableFuture<String> cancelled = new CompletableFuture<>();
  final String tag;

  private final Channel channel;

  Inbox(Channel channel, String queue, boolean noAck) throws IOException {
    this(channel, queue, noAck, Map.of());
  }

  Inbox(Channel channel, String queue, boolean noAck, Map<String, Object> arguments)
      throws IOException {
    this.channel = channel;
    this.tag =
        channel.basicConsume(
            queue,
            noAck,
            arguments,
            (_, delivery) -> deliveries.add(delivery),
            cancelled::complete);
  }

  Delivery next() throws InterruptedException {
    Delivery delivery = deliveries.poll(Amqp.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertThat(delivery).as("the next delivery").isNotNull();
    return delivery;
  }

  List<String> bodies(int count) throws InterruptedException {
    List<String> bodies = new ArrayList<>();
    while (bodies.size() < count) {
      bodies.add(Amqp.text(next().getBody()));
    }
    return bodies;
  }

  void ack(Delivery delivery) throws IOException {
    channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
  }
}
