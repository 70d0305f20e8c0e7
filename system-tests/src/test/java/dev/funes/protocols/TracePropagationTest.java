package dev.funes.protocols;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import dev.funes.model.Clients;
import dev.funes.server.testing.FunesCluster;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.opentelemetry.contrib.awsxray.propagator.AwsXrayPropagator;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;
import software.amazon.awssdk.services.sqs.model.SqsException;

/** Passes trace contexts between protocols. OpenTelemetry's propagators write and read them. */
@Tag("cluster")
class TracePropagationTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1)
          .withListener("http")
          .withListener("kafka")
          .withListener("amqp")
          .withListener("aws");

  private static final Clients CLIENTS = new Clients(CLUSTER);
  private static final TextMapPropagator W3C = W3CTraceContextPropagator.getInstance();
  private static final TextMapPropagator XRAY = AwsXrayPropagator.getInstance();
  private static final String XRAY_HEADER = "X-Amzn-Trace-Id";
  private static final SpanContext ROOT =
      SpanContext.createFromRemoteParent(
          "6955b9000123456789abcdef01234567",
          "1".repeat(16),
          TraceFlags.getSampled(),
          TraceState.getDefault());

  private static final class MapGetter implements TextMapGetter<Map<String, ?>> {
    @Override
    public Iterable<String> keys(Map<String, ?> headers) {
      return headers.keySet();
    }

    @Override
    public String get(Map<String, ?> headers, String name) {
      return Objects.toString(headers.get(name), null);
    }
  }

  @BeforeAll
  static void declare() {
    String file =
        """
        topics: [{name: plain}]
        exchanges: [{name: shop, type: fanout}, {name: failed, type: fanout}, {name: news, type: fanout}]
        queues:
          - {name: orders}
          - {name: paid}
          - {name: mail, dead-letters: 'exchange:failed'}
          - {name: parked}
          - {name: raw}
          - {name: wrapped}
          - {name: small, storage: {configs: {max.message.bytes: 2000}}}
        bindings: [{exchange: shop, queue: mail}, {exchange: failed, queue: parked}]
        subscriptions: [{exchange: news, queue: raw, raw: true}, {exchange: news, queue: wrapped}]
        """;
    var definitions = CLIENTS.admin().definitions();
    definitions.apply(definitions.plan("f", file.getBytes(UTF_8), false));
  }

  @AfterAll
  static void close() {
    CLIENTS.close();
  }

  @Test
  void aTracePassesThroughHttpSqsKafkaAndAmqpAndLeadsToItsMessages() throws Exception {
    assertThat(produce("orders/records", 1, inject(W3C, ROOT))).isEqualTo(200);
    Message order = receive("orders");
    assertThat(extract(order)).isEqualTo(ROOT);
    assertThat(order.messageAttributes()).isEmpty();

    SpanContext payment = child(extract(order), "2");
    send("paid", 1, inject(XRAY, payment).get(XRAY_HEADER));
    SpanContext consumed = extract(W3C, lastHeaders("paid"));
    assertThat(consumed).isEqualTo(payment);
    assertThat(receive("paid").messageAttributes()).isEmpty();

    SpanContext mail = child(consumed, "3");
    var channel = CLIENTS.channel();
    channel.basicPublish(
        "shop",
        "",
        new AMQP.BasicProperties.Builder().headers(Map.copyOf(inject(W3C, mail))).build(),
        new byte[] {'x'});
    channel.waitForConfirmsOrDie();
    channel.basicReject(channel.basicGet("mail", false).getEnvelope().getDeliveryTag(), false);
    assertThat(extract(receive("parked"))).isEqualTo(mail);

    byte[] query = "{\"traceId\": \"%s\"}".formatted(ROOT.getTraceId()).getBytes(UTF_8);
    Clients.eventually(() ->
        assertThat(
                CLIENTS
                    .post("/topics/exchange.shop/trace", "application/json", query)
                    .findParents("state"))
            .map(queue -> queue.get("name").asText() + " " + queue.get("state").asText())
            .containsExactly("mail forwarded", "parked leased"));
  }

  @Test
  void anHttpRequestAddsItsContextOnlyToRecordsWithoutOne() throws Exception {
    var context =
        SpanContext.createFromRemoteParent(
            ROOT.getTraceId(),
            ROOT.getSpanId(),
            TraceFlags.getDefault(),
            TraceState.builder().put("a", "1").put("b", "2").build());
    Map<String, String> headers = inject(W3C, context);
    headers.put("baggage", "user=ann");

    produce("plain/records", 1, headers);
    assertThat(extract(W3C, lastHeaders("plain"))).isEqualTo(context);
    assertThat(lastHeaders("plain")).doesNotContainKey("baggage");
    produce("plain/records?header=traceparent=own", 1, headers);
    assertThat(lastHeaders("plain")).isEqualTo(Map.of("traceparent", "own"));
    produce("plain/records", 1, Map.of("traceparent", "invalid", "tracestate", "a=1"));
    assertThat(lastHeaders("plain")).isEmpty();
  }

  @Test
  void snsPassesTheContextOnWithoutAnAttribute() {
    CLIENTS
        .sns()
        .publish(r ->
            r.topicArn("arn:aws:sns:us-east-1:000000000000:news")
                .message("x")
                .overrideConfiguration(call -> inject(XRAY, ROOT).forEach(call::putHeader)));

    for (String queue : List.of("raw", "wrapped")) {
      Message message = receive(queue);
      assertThat(extract(message)).isEqualTo(ROOT);
      assertThat(message.messageAttributes()).isEmpty();
      assertThat(message.body()).doesNotContain("traceparent");
      assertThat(extract(W3C, lastHeaders(queue))).isEqualTo(ROOT);
    }
  }

  @Test
  void aContextThatDoesNotFitIsLeftOut() throws Exception {
    assertThat(produce("small/records", 1_931, Map.of())).isEqualTo(413);
    assertThat(produce("small/records", 1_930, inject(W3C, ROOT))).isEqualTo(200);
    assertThat(lastHeaders("small")).isEmpty();

    String header = inject(XRAY, ROOT).get(XRAY_HEADER);
    assertThatThrownBy(() -> send("small", 1_700, header.replace("Parent", "Sister")))
        .isInstanceOf(SqsException.class)
        .hasMessageContaining("limit");
    send("small", 1_650, header);
    assertThat(lastHeaders("small")).containsValue(header).doesNotContainKey("traceparent");
  }

  private static SpanContext child(SpanContext parent, String digit) {
    return SpanContext.createFromRemoteParent(
        parent.getTraceId(), digit.repeat(16), parent.getTraceFlags(), parent.getTraceState());
  }

  private static Map<String, String> inject(TextMapPropagator propagator, SpanContext span) {
    Map<String, String> headers = new HashMap<>();
    propagator.inject(Context.root().with(Span.wrap(span)), headers, Map::put);
    return headers;
  }

  private static SpanContext extract(TextMapPropagator propagator, Map<String, ?> headers) {
    return Span.fromContext(propagator.extract(Context.root(), headers, new MapGetter()))
        .getSpanContext();
  }

  private static SpanContext extract(Message message) {
    return extract(
        XRAY,
        Map.of(XRAY_HEADER, message.attributesAsStrings().getOrDefault("AWSTraceHeader", "")));
  }

  private static int produce(String path, int bytes, Map<String, String> headers) throws Exception {
    var request =
        HttpRequest.newBuilder(CLIENTS.uri("http", "http").resolve("/api/v1/topics/" + path))
            .POST(HttpRequest.BodyPublishers.ofString("x".repeat(bytes)));
    headers.forEach(request::header);
    try (var http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build()) {
      return http.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
    }
  }

  private static void send(String queue, int bytes, String header) {
    CLIENTS
        .sqs()
        .sendMessage(r ->
            r.queueUrl(queue)
                .messageBody("x".repeat(bytes))
                .overrideConfiguration(call -> call.putHeader(XRAY_HEADER, header)));
  }

  private static Message receive(String queue) {
    return CLIENTS
        .sqs()
        .receiveMessage(r ->
            r.queueUrl(queue)
                .waitTimeSeconds(20)
                .visibilityTimeout(600)
                .messageAttributeNames("All")
                .messageSystemAttributeNames(MessageSystemAttributeName.AWS_TRACE_HEADER))
        .messages()
        .getFirst();
  }

  /** The headers of a topic's last record, as a Kafka consumer gets them. */
  private static Map<String, String> lastHeaders(String topic) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            CLUSTER.addresses("kafka"),
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            10);
    try (var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      var partition = new TopicPartition(topic, 0);
      consumer.assign(List.of(partition));
      consumer.seek(partition, consumer.endOffsets(List.of(partition)).get(partition) - 1);
      Map<String, String> headers = new HashMap<>();
      consumer
          .poll(Clients.TIMEOUT)
          .records(partition)
          .getLast()
          .headers()
          .forEach(each -> headers.put(each.key(), new String(each.value(), UTF_8)));
      return headers;
    }
  }
}
