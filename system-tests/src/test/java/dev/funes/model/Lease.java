package dev.funes.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueRecord;
import dev.funes.client.SettleOutcome;
import dev.funes.record.LogRecord;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * A delivery that is not settled yet, and the ways to get one. Each returns null if none is ready.
 *
 * @param id the id of the message, negated for a forwarded dead letter
 */
record Lease(int id, String protocol, Settle settle) {
  /** Longer than any sequence, so that no lease expires on a slow machine. */
  static final Duration DURATION = Duration.ofHours(1);

  interface Settle {
    /** Performs {@code ack}, {@code nack} or {@code reject}, and waits until that is stored. */
    void by(String action) throws Exception;
  }

  private static int idOf(byte[] value, boolean hasDied) {
    return hasDied ? -Message.idOf(value) : Message.idOf(value);
  }

  static int idOf(LogRecord record) {
    return idOf(
        record.value(),
        record.headers().stream().anyMatch(header -> header.name().equals("funes-death")));
  }

  static Lease overNative(QueueConsumer consumer) {
    QueueRecord record = consumer.receive(Duration.ofMillis(200)).orElse(null);
    if (record == null) {
      return null;
    }
    return new Lease(
        idOf(record.record()),
        "native",
        action -> {
          var outcome =
              switch (action) {
                case "ack" -> record.ack();
                case "nack" -> record.nack();
                default -> record.reject("by the test");
              };
          assertThat(outcome.get()).isNotEqualTo(SettleOutcome.UNKNOWN);
        });
  }

  static Lease overHttp(Clients clients, String queue) throws Exception {
    String path = "/queues/" + queue;
    JsonNode record =
        clients.post(path + "/receive", "application/json", new byte[0]).get("records").get(0);
    if (record == null) {
      return null;
    }
    byte[] value =
        record.has("value_base64")
            ? record.get("value_base64").binaryValue()
            : record.get("value").asText().getBytes(UTF_8);
    int id = idOf(value, record.path("headers").toString().contains("funes-death"));
    return new Lease(
        id,
        "http",
        action -> {
          var settlement =
              Map.of("receipt", record.at("/queue/receipt").asText(), "action", action);
          clients.post(
              path + "/settle",
              "application/json",
              Clients.JSON.writeValueAsBytes(Map.of("settlements", List.of(settlement))));
        });
  }

  static Lease overAmqp(Clients clients, String queue) throws Exception {
    Channel channel = clients.newChannel();
    GetResponse response = channel.basicGet(queue, false);
    if (response == null) {
      channel.close();
      return null;
    }
    Map<String, Object> headers = response.getProps().getHeaders();
    long tag = response.getEnvelope().getDeliveryTag();
    return new Lease(
        idOf(response.getBody(), headers != null && headers.containsKey("x-death")),
        "amqp",
        action -> {
          if (action.equals("ack")) {
            channel.basicAck(tag, false);
          } else {
            channel.basicReject(tag, action.equals("nack"));
          }
          channel.basicQos(0); // Waits for the settlement, without the fixed timeout of close.
          channel.close();
        });
  }

  static Lease overSqs(Clients clients, String queue) {
    String url = clients.queueUrl(queue);
    var messages =
        clients
            .sqs()
            .receiveMessage(request ->
                request
                    .queueUrl(url)
                    .messageAttributeNames("All")
                    .messageSystemAttributeNamesWithStrings("All"))
            .messages();
    if (messages.isEmpty()) {
      return null;
    }
    var message = messages.getFirst();
    byte[] value =
        message.messageAttributes().containsKey("funes-encoding")
            ? Base64.getDecoder().decode(message.body())
            : message.body().getBytes(UTF_8);
    return new Lease(
        idOf(value, message.attributesAsStrings().containsKey("DeadLetterQueueSourceArn")),
        "sqs",
        action -> {
          if (action.equals("ack")) {
            clients
                .sqs()
                .deleteMessage(
                    request -> request.queueUrl(url).receiptHandle(message.receiptHandle()));
          } else {
            clients
                .sqs()
                .changeMessageVisibility(request ->
                    request
                        .queueUrl(url)
                        .receiptHandle(message.receiptHandle())
                        .visibilityTimeout(0));
          }
        });
  }
}
