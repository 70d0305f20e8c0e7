package dev.funes.definitions;

import static dev.funes.definitions.DefinitionsClient.amqp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import dev.funes.client.DefinitionsPlan;
import dev.funes.server.testing.FunesCluster;
import java.net.URI;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sqs.SqsClient;

@Tag("cluster")
class DefinitionsRoundTripTest {
  @RegisterExtension
  static final FunesCluster SOURCE =
      FunesCluster.ofNodes(1)
          .withDefinitions(DefinitionsClient.file("everything.yaml"))
          .withListener("amqp")
          .withListener("aws");

  @RegisterExtension
  static final FunesCluster TARGET =
      FunesCluster.ofNodes(3).withListener("amqp").withListener("aws");

  private static final String NOTHING =
      "{topics: [], queues: [], exchanges: [], bindings: [], subscriptions: [], schemas: [], access-rules: [], roles: [], quotas: []}";

  @Test
  void anExportIsNoChangeAtHomeAndReproducesEverythingElsewhere() throws Exception {
    try (var source = DefinitionsClient.of(SOURCE);
        var target = DefinitionsClient.of(TARGET)) {
      useAmqp(SOURCE);
      useAws(SOURCE);
      source.apply(
          "queues: [{name: altered, amqp: {arguments: {x-max-length: 5}}, max-length: 9}]", false);
      String exported = source.export();

      assertThat(source.plan(exported, true).changes()).isEmpty();
      assertThat(target.apply(exported, false).notes())
          .containsExactly(
              "queue größe #1 in vhost eu/west: its dead-letter queue 123 in vhost eu/west is neither in the file nor in the cluster",
              "exchange in: put in vhost eu/west: its alternate exchange rest in vhost eu/west is neither in the file nor in the cluster");
      assertThat(target.export())
          .isEqualTo(exported)
          .contains("id: 40", "sqs.tag.team", "claim-topic", "staff:site admins");
      assertThat(
              target
                  .plan(Files.readString(DefinitionsClient.file("everything.yaml")), false)
                  .changes())
          .isEmpty();
      useAmqp(TARGET);
      useAws(TARGET);
      assertThat(target.export()).isEqualTo(exported);

      String edited =
          exported
              .replace("raw: true", "raw: false")
              .replace("90d", "91d")
              .replace("blue", "green")
              .replace("    mode: readonly\n", "");
      assertThat(target.apply(edited, false).changes())
          .extracting(DefinitionsPlan.Change::kind)
          .containsOnly("subscription", "exchange", "queue", "schema");
      pruneEverything(target);
      target.apply(exported, false);
      assertThat(target.export()).isEqualTo(exported);
    }
  }

  private static void pruneEverything(DefinitionsClient target) throws Exception {
    try (Connection connection = amqp(TARGET, "/")) {
      Channel channel = connection.createChannel();
      List<String> own =
          List.of(
              channel.queueDeclare().getQueue(),
              channel
                  .queueDeclare("mine", false, true, false, Map.of("x-max-length", 9))
                  .getQueue());
      for (String queue : own) {
        channel.queueBind(queue, "amq.topic", "#");
      }
      assertThat(target.plan(NOTHING, false).changes()).isEmpty();

      assertThat(target.apply(NOTHING, true).changes())
          .extracting(DefinitionsPlan.Change::name)
          .noneMatch(name -> name.contains("funes.") || name.contains("mine"));

      assertThat(target.export())
          .contains("topics: []", "queues: []", "schemas: []", "access-rules: []", "quotas: []");
      channel.basicPublish("amq.topic", "k", null, new byte[1]);
      for (String queue : own) {
        await().until(() -> channel.basicGet(queue, true) != null);
      }
    }
  }

  /** The file is the output of {@code rabbitmqctl export_definitions} in RabbitMQ 4.2.5. */
  @Test
  void carriesOverRabbitDefinitionsAndListsTheRest() throws Exception {
    String file = Files.readString(DefinitionsClient.file("rabbitmq.json"));
    try (var source = DefinitionsClient.of(SOURCE);
        Connection connection = amqp(SOURCE, "shop")) {
      assertThat(String.join("\n", source.apply(file, false).notes()))
          .contains("exchange dice", "x-queue-mode")
          .doesNotContain("history", "user app", "permission of app", "default_queue_type");
      assertThat(source.export())
          .contains("name: expiry", "message-ttl: 1000", "x-queue-type: stream");
      assertThatThrownBy(() -> source.plan(file, true))
          .hasMessageContaining("cannot be applied with pruning");
      assertThatThrownBy(() -> source.plan(file.replace("limit\":5", "limit\":\"5\""), false))
          .hasMessageContaining("invalid arg 'x-delivery-limit'");
      assertThat(source.plan(file.replace("{", "{\r\n\t").replace("/", "\\/"), false).changes())
          .isEmpty();

      Channel channel = connection.createChannel();
      channel.basicPublish("sales", "sale.eu", null, new byte[1]);
      await().until(() -> channel.basicGet("invoices", true) != null);
      channel.queueDeclare(
          "invoices",
          true,
          false,
          false,
          Map.of(
              "x-queue-type",
              "quorum",
              "x-delivery-limit",
              5,
              "x-dead-letter-exchange",
              "amq.direct"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          topcs: [] | did you mean 'topics'?
          topics: [{name: t, retension: 1d}] | did you mean 'retention'?
          topics: [{name: t, retention: 7}] | needs a unit
          topics: [{name: t, retention: }] | has no value
          topics: [{name: t, configs: {nope: 1}}] | unknown topic config
          topics: [{name: 'a b'}] | topic a b
          topics: [{name: t, partitions: 2000000000}] | partitions
          topics: [{name: t, schema: absent}] | subject absent does not exist
          topics: [{name: t}, {name: t, partitions: 2}] | already defined on line 2
          topics: [{name: people, partitions: 1}] | cannot be reduced
          topics: [{name: funes.inbox.1}] | reserved
          queues: [{name: q, topic: absent}] | neither in the file nor in the cluster
          queues: [{name: q, dead-letters: 'queue:absent'}] | queue absent is neither
          queues: [{name: q, filter: 'key =='}] | filter
          queues: [{name: q, storage: {partitions: 2000000000}}] | partitions
          queues: [{name: q, amqp: {arguments: {x-message-ttl: soon}}}] | x-message-ttl
          queues: [{name: ping, ordered-by-key: true}] | ordered-by-key cannot change
          exchanges: [{name: audit, type: topic}] | type cannot change from fanout to topic
          exchanges: [{name: amq.mine, type: topic}] | start with 'amq.'
          bindings: [{exchange: spread, queue: ping, routing-key: x}] | must be an integer
          bindings: [{exchange: audit, queue: absent}] | queue absent is neither
          subscriptions: [{exchange: audit, queue: ping, filter-policy: '['}] | JSON
          schemas: [{subject: place, versions: [{id: 99, type: avro, schema: '"int"'}]}] | incompatible
          schemas: [{subject: s, versions: [{type: avro, schema: '"int"'}, {type: avro, schema: '"string"'}]}] | incompatible
          access-rules: [{principal: a, topic: 'x*', deny: read}] | wildcard
          """)
  void anErrorNamesItsLine(String line, String message) {
    try (var source = DefinitionsClient.of(SOURCE)) {
      assertThatThrownBy(
              () -> source.plan("quotas: [{principal: p, connections: 1}]\n" + line, false))
          .hasMessageStartingWith("f:2: ")
          .hasMessageContaining(message);
    }
  }

  @Test
  void pruningSparesWhatRemainsInUse() {
    try (var source = DefinitionsClient.of(SOURCE)) {
      assertThat(source.plan("topics: []", true).changes())
          .extracting(DefinitionsPlan.Change::name)
          .contains("archive")
          .doesNotContain("claimed", "ping", "exchange.audit");
      assertThat(source.plan("schemas: []", true).changes())
          .extracting(DefinitionsPlan.Change::name)
          .containsExactly("note");
      assertThatThrownBy(() -> source.plan("{queues: [], topics: [{name: ping}]}", true))
          .hasMessageContaining("would also delete topic ping");
      assertThatThrownBy(
              () -> source.plan("{queues: [], bindings: [{exchange: audit, queue: ping}]}", true))
          .hasMessageContaining("would be pruned");
    }
  }

  @Test
  void aPlanThatIsOutOfDateChangesNothing() {
    try (var source = DefinitionsClient.of(SOURCE)) {
      DefinitionsPlan shown = source.plan("topics: []", true);
      source.apply("topics: [{name: newer}]", false);

      assertThatThrownBy(() -> source.admin().definitions().apply(shown))
          .hasMessageContaining("the cluster has changed");
      assertThat(source.export()).contains("name: newer", "name: archive");
    }
  }

  /** A declaration fails if the resource exists with other settings. */
  private static void useAmqp(FunesCluster cluster) throws Exception {
    try (Connection connection = amqp(cluster, "eu/west")) {
      Channel channel = connection.createChannel();
      channel.exchangeDeclare(
          "in: put",
          "x-delayed-message",
          false,
          false,
          Map.of("x-delayed-type", "topic", "alternate-exchange", "rest"));
      channel.exchangeDeclare("match", "headers", true, true, true, Map.of());
      channel.queueDeclare(
          "größe #1",
          false,
          false,
          true,
          Map.of(
              "x-dead-letter-exchange",
              "",
              "x-dead-letter-routing-key",
              "123",
              "x-expires",
              900_000,
              "x-consumer-timeout",
              60_000,
              "x-max-priority",
              3,
              "x-max-length",
              9,
              "x-overflow",
              "reject-publish"));
      Map<String, Object> headers = new HashMap<>(Map.of("x-match", "any", "level", 3));
      headers.put("present", null);
      channel.queueBind("größe #1", "match", "", headers);
      channel.exchangeBind("match", "in: put", "#");
      channel.basicPublish(
          "in: put",
          "k",
          new AMQP.BasicProperties.Builder().headers(Map.of("level", 3)).build(),
          new byte[1]);
      await().until(() -> channel.basicGet("größe #1", true) != null);
    }
  }

  private static void useAws(FunesCluster cluster) {
    try (SqsClient sqs =
            aws(cluster, SqsClient.builder().httpClientBuilder(UrlConnectionHttpClient.builder()));
        SnsClient sns =
            aws(
                cluster,
                SnsClient.builder().httpClientBuilder(UrlConnectionHttpClient.builder()))) {
      String arn = "arn:aws:sqs:us-east-1:000000000000:";
      sqs.createQueue(queue ->
          queue.queueName("rejects.fifo").attributesWithStrings(Map.of("FifoQueue", "true")));
      String url =
          sqs.createQueue(queue ->
                  queue
                      .queueName("jobs.fifo")
                      .tags(Map.of("team", "blue"))
                      .attributesWithStrings(
                          Map.of(
                              "FifoQueue",
                              "true",
                              "VisibilityTimeout",
                              "45",
                              "RedrivePolicy",
                              "{\"maxReceiveCount\":3,\"deadLetterTargetArn\":\""
                                  + arn
                                  + "rejects.fifo\"}")))
              .queueUrl();
      String topic =
          sns.createTopic(each ->
                  each.name("news.fifo")
                      .attributes(
                          Map.of(
                              "FifoTopic",
                              "true",
                              "ContentBasedDeduplication",
                              "true",
                              "DisplayName",
                              "blue")))
              .topicArn();
      sns.subscribe(each ->
          each.topicArn(topic)
              .protocol("sqs")
              .endpoint(arn + "jobs.fifo")
              .attributes(
                  Map.of(
                      "RawMessageDelivery",
                      "true",
                      "FilterPolicyScope",
                      "MessageBody",
                      "FilterPolicy",
                      "{\"n\":[2]}")));
      sns.publish(each -> each.topicArn(topic).messageGroupId("g").message("{\"n\":1}"));
      sns.publish(each -> each.topicArn(topic).messageGroupId("g").message("{\"n\":2}"));
      assertThat(sqs.receiveMessage(each -> each.queueUrl(url).waitTimeSeconds(20)).messages())
          .extracting(each -> each.body())
          .containsExactly("{\"n\":2}");
    }
  }

  private static <B extends AwsClientBuilder<B, C>, C> C aws(FunesCluster cluster, B builder) {
    return builder
        .endpointOverride(URI.create("http://" + cluster.address("aws", 1)))
        .region(Region.US_EAST_1)
        .credentialsProvider(() -> AwsBasicCredentials.create("test", "test"))
        .build();
  }
}
