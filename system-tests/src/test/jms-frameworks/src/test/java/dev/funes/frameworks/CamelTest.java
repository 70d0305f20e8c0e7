package dev.funes.frameworks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.camel.CamelContext;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.builder.LambdaRouteBuilder;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.component.amqp.AMQPComponent;
import org.apache.camel.impl.DefaultCamelContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Camel routes, with the default settings of its AMQP component. */
final class CamelTest {
  @AutoClose private final CamelContext camel = new DefaultCamelContext();
  private final String input = Broker.unusedName();
  private final String output = Broker.unusedName();

  @Test
  @Tag("amqp091")
  void forwardsAmqp091MessagesWithAndWithoutAnAppId() throws Exception {
    var factory = new com.rabbitmq.client.ConnectionFactory();
    factory.setUri(Broker.ADDRESS);
    try (var connection = factory.newConnection()) {
      var channel = connection.createChannel();
      channel.queueDeclare(input, true, false, false, null);
      channel.queueDeclare(output, true, false, false, null);
      var forwarded = new Inbox();
      channel.basicConsume(
          output,
          true,
          (_, delivery) ->
              forwarded.add(
                  new String(delivery.getBody(), UTF_8)
                      + " from "
                      + delivery.getProperties().getAppId()),
          _ -> {});
      start(routes -> routes.from("amqp:" + input).to("amqp:" + output));

      var fromShop = new AMQP.BasicProperties.Builder().appId("shop").build();
      channel.basicPublish("", input, fromShop, "order".getBytes(UTF_8));
      channel.basicPublish("", input, null, "note".getBytes(UTF_8));

      assertThat(forwarded.take(2)).containsExactly("order from shop", "note from null");
    }
  }

  @Test
  void repliesThroughATemporaryQueue() throws Exception {
    assertThat(startResponder().requestBody("amqp:" + input, "order")).isEqualTo("re: order");
  }

  @Test
  void repliesToARequestWithAGroup() throws Exception {
    Object reply =
        startResponder().requestBodyAndHeader("amqp:" + input, "order", "JMSXGroupID", "alice");

    assertThat(reply).isEqualTo("re: order");
  }

  @Test
  void concurrentRequestsShareAReplyQueueAndLeaveOtherRepliesInIt() throws Exception {
    ProducerTemplate requester = startResponder();
    requester.sendBodyAndHeader("amqp:" + output, "other reply", "JMSCorrelationID", "other");
    String endpoint = "amqp:" + input + "?replyTo=" + output;

    List<CompletableFuture<Object>> replies =
        IntStream.range(0, 50)
            .mapToObj(i -> requester.asyncRequestBody(endpoint, "order " + i))
            .toList();

    for (int i = 0; i < replies.size(); i++) {
      assertThat(replies.get(i).get()).isEqualTo("re: order " + i);
    }
    assertThat(camel.createConsumerTemplate().receiveBody("amqp:" + output, Broker.PATIENCE_MILLIS))
        .isEqualTo("other reply");
  }

  private ProducerTemplate startResponder() throws Exception {
    start(routes -> routes.from("amqp:" + input).transform().simple("re: ${body}"));
    return camel.createProducerTemplate();
  }

  private void start(LambdaRouteBuilder routes) throws Exception {
    camel.addComponent("amqp", new AMQPComponent(Broker.connectionFactory()));
    RouteBuilder.addRoutes(camel, routes);
    camel.start();
  }
}
