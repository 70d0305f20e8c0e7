package dev.funes.kafka.log;

import static dev.funes.kafka.log.LogFixture.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.funes.broker.catalog.CatalogOperations;
import dev.funes.broker.routing.Routing;
import dev.funes.broker.schema.SchemaOperations;
import dev.funes.broker.schema.TopicValues;
import dev.funes.client.Admin;
import dev.funes.client.Consumer;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.NewQueue;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueSettings;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.AllocateProducerIdRequest;
import dev.funes.proto.v1.AlterTopicRequest;
import dev.funes.proto.v1.EncodeValuesRequest;
import dev.funes.proto.v1.EncodedValue;
import dev.funes.proto.v1.GetCompatibilityRequest;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.SchemaServiceGrpc;
import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.SubjectVersion;
import dev.funes.proto.v1.TopicSchema;
import dev.funes.proto.v1.TopicServiceGrpc;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.replication.node.Replica;
import dev.funes.server.grpc.transport.ErrorMapping;
import dev.funes.server.testing.FunesCluster;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Topics with a schema on three nodes, through gRPC and the Kafka protocol. */
@Tag("slow")
class TopicSchemasTest {

  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withListener("kafka");

  private static final LogFixture LOG = new LogFixture(CLUSTER);
  private static final String AMOUNTS = "{'properties':{'n':{'type':'integer'}}}";
  private static final String GOOD = "{\"n\":1}";
  private static final String BAD = "{\"n\":\"x\"}";
  private static final Set<String> TRANSIENT =
      Set.of("NOT_LEADER", "RETRY", "UNAVAILABLE", "UNKNOWN_OUTCOME");
  private static final List<ManagedChannel> CHANNELS = new ArrayList<>();

  @BeforeAll
  static void connect() {
    for (int node = 1; node <= 3; node++) {
      CHANNELS.add(
          Grpc.newChannelBuilder(CLUSTER.address(node), InsecureChannelCredentials.create())
              .build());
    }
    register(0, "amounts", SchemaType.SCHEMA_TYPE_JSON, AMOUNTS);
  }

  @AfterAll
  static void close() {
    CHANNELS.forEach(ManagedChannel::shutdownNow);
  }

  @Test
  void concurrentRegistrationsOnAllNodesGetDistinctVersionsAndIds() throws Exception {
    List<Future<SubjectVersion>> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 6; i++) {
        int node = i % 3;
        String field = "{'name':'f" + i + "','type':'int','default':0}";
        results.add(
            threads.submit(
                () -> register(node, "racing", SchemaType.SCHEMA_TYPE_AVRO, avro(field))));
      }
    }

    List<SubjectVersion> versions = results.stream().map(Future::resultNow).toList();
    assertThat(versions)
        .extracting(SubjectVersion::getVersion)
        .containsExactlyInAnyOrder(1, 2, 3, 4, 5, 6);
    assertThat(versions).extracting(SubjectVersion::getId).doesNotHaveDuplicates();
  }

  @Test
  void everyNodeRejectsACompressedBatchAndAcceptsTombstones() {
    String topic = topic("amounts");
    for (int node = 0; node < 3; node++) {
      var error = append(node, topic, batch(-1, 0, GOOD, null, BAD)).getError();

      assertThat(error.getCode().name()).isEqualTo("INVALID_RECORD");
      assertThat(error.getField()).isEqualTo("records[2]");
      assertThat(error.getMessage()).contains("record 2", "field n", "amounts");
    }
    assertThat(append(0, topic, batch(producerId(), 0, GOOD, null)).hasAppended()).isTrue();
    assertThat(LOG.values(topic, 1, 2)).containsExactly(GOOD, null);
  }

  @Test
  void theRetryOfAWrittenBatchSucceedsAfterTheTopicGotASchema() {
    String topic = LOG.topic(1);
    long producer = producerId();
    assertThat(append(0, topic, batch(producer, 0, BAD)).hasAppended()).isTrue();
    setSubject(topic, "amounts");

    assertThat(append(1, topic, batch(producer, 0, BAD)).getAppended().getDuplicate()).isTrue();
    assertThat(append(1, topic, batch(producer, 1, BAD)).getError().getMessage())
        .contains("field n");
    String large = "{\"n\":\"" + "x".repeat(500_000) + "\"}";
    var uncompressed =
        new RecordBatchBuilder(Compression.NONE, 1 << 20).producer(producer, (short) 0, 1);
    uncompressed.append(1, null, large.getBytes(UTF_8), List.of());
    assertThat(append(1, topic, uncompressed.build()).getError().getMessage()).contains("field n");
    assertThat(append(2, topic, batch(producer, 1, GOOD)).getAppended().getBaseOffset())
        .isEqualTo(1);
  }

  @Test
  void aRejectionUnderOldMetadataIsCheckedAgain() {
    String name = topic("amounts");
    Replica replica = CLUSTER.node(1).replica();
    Topic stale = replica.view().topic(name);
    register(0, "anything", SchemaType.SCHEMA_TYPE_JSON, "{}");
    setSubject(name, "anything");
    var values =
        new TopicValues(
            Routing.of(replica, Runnable::run, FeatureLevel.SUPPORTED),
            new SimpleMeterRegistry(),
            ForkJoinPool.commonPool(),
            2);

    assertThat(
            eventually()
                .ignoreExceptions()
                .until(() -> values.batch(stale, batch(-1, 0, BAD)).join(), Objects::nonNull))
        .isEmpty();
  }

  @Test
  void aLookupDoesNotWaitForTheThreadsThatParseSchemas() {
    Routing routing = Routing.of(CLUSTER.node(1).replica(), Runnable::run, FeatureLevel.SUPPORTED);
    Executor busy = _ -> {};
    var values = new TopicValues(routing, new SimpleMeterRegistry(), busy, 2);
    var catalog = new CatalogOperations(routing, null, Runnable::run);
    var schemas = new SchemaOperations(routing, catalog, values, null, busy, Runnable::run);

    assertThat(schemas.compatibility(null, GetCompatibilityRequest.getDefaultInstance()))
        .succeedsWithin(Duration.ofSeconds(60));
    catalog.close();
  }

  @Test
  void producersContinueAfterARejection() throws Exception {
    String topic = topic("amounts");
    try (Producer producer = Producer.open(LOG.config())) {
      assertThatThrownBy(
              () -> producer.send(ProducerRecord.of(topic, null, BAD.getBytes(UTF_8))).join())
          .cause()
          .isInstanceOfSatisfying(
              FunesException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_RECORD));
      producer.send(ProducerRecord.of(topic, null, GOOD.getBytes(UTF_8))).join();
    }
    try (var producer = LOG.producer(Map.of("linger.ms", 60_000, "compression.type", "gzip"))) {
      Future<RecordMetadata> innocent = producer.send(kafka(topic, GOOD));
      Future<RecordMetadata> invalid = producer.send(kafka(topic, BAD));
      producer.flush();
      Future<RecordMetadata> next = producer.send(kafka(topic, GOOD));
      producer.flush();

      assertThatThrownBy(innocent::get).hasMessageContaining("part of a batch");
      assertThatThrownBy(invalid::get)
          .hasCauseInstanceOf(InvalidRecordException.class)
          .hasMessageContaining("field n");
      assertThat(next.get().offset()).isEqualTo(1);
    }
  }

  @Test
  void aTransactionWithAnInvalidRecordCanBeAbortedAndRepeated() throws Exception {
    String topic = topic("amounts");
    try (var producer = LOG.producer(Map.of("transactional.id", topic))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(kafka(topic, "{\"n\":0}")).get();
      assertThatThrownBy(producer.send(kafka(topic, BAD))::get).hasMessageContaining("field n");
      producer.abortTransaction();
      producer.beginTransaction();
      producer.send(kafka(topic, GOOD)).get();
      producer.commitTransaction();
    }
    try (var consumer = LOG.consumer(topic, 1, Map.of("isolation.level", "read_committed"))) {
      assertThat(LogFixture.poll(consumer, 1).getFirst().value()).isEqualTo(GOOD);
    }
  }

  @Test
  void kafkaConfigsSetAndRemoveASchema() throws Exception {
    String topic = LOG.topic(1);
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    try (var admin = org.apache.kafka.clients.admin.Admin.create(LOG.withServers(Map.of()))) {
      BiFunction<String, AlterConfigOp.OpType, Future<Void>> alter =
          (subject, type) ->
              admin
                  .incrementalAlterConfigs(
                      Map.of(
                          resource,
                          List.of(
                              new AlterConfigOp(new ConfigEntry("schema.subject", subject), type))))
                  .all();
      eventually()
          .untilAsserted(() ->
              assertThatThrownBy(alter.apply("absent", AlterConfigOp.OpType.SET)::get)
                  .hasCauseInstanceOf(InvalidConfigurationException.class));
      eventually()
          .ignoreExceptions()
          .untilAsserted(() -> alter.apply("amounts", AlterConfigOp.OpType.SET).get());

      assertThat(
              admin
                  .describeConfigs(List.of(resource))
                  .all()
                  .get()
                  .get(resource)
                  .get("schema.mode")
                  .value())
          .isEqualTo("plain");
      assertThat(append(0, topic, batch(-1, 0, BAD)).hasError()).isTrue();
      eventually()
          .ignoreExceptions()
          .untilAsserted(() -> alter.apply("", AlterConfigOp.OpType.DELETE).get());
      assertThat(append(0, topic, batch(-1, 0, BAD)).hasAppended()).isTrue();
    }
  }

  @Test
  void aFramedValueMustNameAVersionOfTheSubject() {
    int id =
        register(0, "framed", SchemaType.SCHEMA_TYPE_AVRO, avro("{'name':'n','type':'int'}"))
            .getId();
    String topic = topic("framed");

    assertThat(append(0, topic, batch(-1, 0, "\0\0\0\0" + (char) id + "B")).hasAppended()).isTrue();
    assertThat(append(0, topic, batch(-1, 0, "\0\0\0\0" + (char) id)).getError().getMessage())
        .contains("field n");
    assertThat(append(0, topic, batch(-1, 0, "\0\0\0\0\1B")).getError().getMessage())
        .contains("schema id 1 is not a version");
    assertThat(append(0, topic, batch(-1, 0, GOOD)).getError().getMessage()).contains("zero byte");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          AVRO | {'type':'record','name':'R','fields':[{'name':'n','type':['null','int']}]} | {"n":#} | json.n == 2
          PROTOBUF | syntax = 'proto3'; message R { int64 n = 1; } | {"n":#} | json.n == 2
          XSD | <s:schema xmlns:s='http://www.w3.org/2001/XMLSchema'><s:element name='r'><s:complexType><s:sequence><s:element name='n' type='s:int'/></s:sequence></s:complexType></s:element></s:schema> | <r><n>#</n></r> | json.n == 2
          """)
  void fetchesAndQueuesFilterOnDecodedFields(
      String type, String schema, String value, String filter) {
    register(0, type, SchemaType.valueOf("SCHEMA_TYPE_" + type), schema);
    String topic = topic(type);
    var encode = EncodeValuesRequest.newBuilder().setTopic(topic);
    Stream.of("1", "2", "3")
        .forEach(n -> encode.addValues(ByteString.copyFromUtf8(value.replace("#", n))));
    try (Producer producer = Producer.open(LOG.config())) {
      for (EncodedValue encoded :
          retried(() ->
                  SchemaServiceGrpc.newBlockingStub(CHANNELS.get(1)).encodeValues(encode.build()))
              .getValuesList()) {
        assertThat(encoded.getProblem()).isEmpty();
        producer.send(ProducerRecord.of(topic, null, encoded.getValue().toByteArray())).join();
      }
    }

    assertThat(matches(topic, filter)).containsExactly(1L);
    try (Admin admin = LOG.admin()) {
      admin
          .queues()
          .create(
              NewQueue.named(topic)
                  .withTopic(topic)
                  .withSettings(QueueSettings.DEFAULTS.withFilter(filter)));
    }
    try (QueueConsumer queue = QueueConsumer.open(LOG.config(), topic)) {
      assertThat(queue.receive(Duration.ofSeconds(90)).orElseThrow().record().offset())
          .isEqualTo(1);
    }
  }

  @Test
  void aFilterAlsoDecodesWithOtherSubjectsThatItsReaderMayDescribe() {
    int hidden =
        register(0, "hidden", SchemaType.SCHEMA_TYPE_AVRO, avro("{'name':'salary','type':'int'}"))
            .getId();
    int own =
        register(0, "own", SchemaType.SCHEMA_TYPE_AVRO, avro("{'name':'own','type':'int'}"))
            .getId();
    String topic = LOG.topic(1);
    append(
        0,
        topic,
        batch(producerId(), 0, "\0\0\0\0" + (char) hidden + "B", "\0\0\0\0" + (char) own + "B"));
    setSubject(topic, "own");

    assertThat(matches(topic, "has(json.salary) || has(json.own)")).containsExactly(0L, 1L);
  }

  private static List<Long> matches(String topic, String filter) {
    List<Long> offsets = new ArrayList<>();
    try (Consumer consumer = Consumer.open(LOG.config(), null)) {
      consumer.filter(filter);
      consumer.assign(consumer.partitions(topic));
      consumer.seekToBeginning(consumer.assignment());
      consumer.stopAtEnd();
      while (!consumer.atEnd()) {
        consumer.poll(Duration.ofSeconds(10)).forEach(each -> offsets.add(each.record().offset()));
      }
    }
    return offsets;
  }

  private static String avro(String field) {
    return "{'type':'record','name':'R','fields':[" + field + "]}";
  }

  private static org.apache.kafka.clients.producer.ProducerRecord<String, String> kafka(
      String topic, String value) {
    return new org.apache.kafka.clients.producer.ProducerRecord<>(topic, value);
  }

  private static SubjectVersion register(int node, String subject, SchemaType type, String text) {
    var request = RegisterSchemaRequest.newBuilder().setSubject(subject);
    request.getSchemaBuilder().setType(type).setText(text.replace('\'', '"'));
    return retried(() ->
            SchemaServiceGrpc.newBlockingStub(CHANNELS.get(node)).registerSchema(request.build()))
        .getVersion();
  }

  private static String topic(String subject) {
    String topic = LOG.topic(1);
    setSubject(topic, subject);
    return topic;
  }

  private static void setSubject(String topic, String subject) {
    var request =
        AlterTopicRequest.newBuilder()
            .setName(topic)
            .setSchema(TopicSchema.newBuilder().setSubject(subject));
    retried(() -> TopicServiceGrpc.newBlockingStub(CHANNELS.get(2)).alterTopic(request.build()));
    eventually()
        .until(() ->
            CLUSTER.nodes().stream()
                .allMatch(
                    node -> subject.equals(node.replica().view().topic(topic).schemaSubject())));
  }

  private static long producerId() {
    return retried(() ->
            LogServiceGrpc.newBlockingStub(CHANNELS.get(0))
                .allocateProducerId(AllocateProducerIdRequest.getDefaultInstance()))
        .getProducerId();
  }

  private static ByteBuffer batch(long producerId, int sequence, String... values) {
    var builder = new RecordBatchBuilder(Compression.GZIP, 1 << 20);
    if (producerId >= 0) {
      builder.producer(producerId, (short) 0, sequence);
    }
    for (String value : values) {
      builder.append(1, null, value == null ? null : value.getBytes(UTF_8), List.of());
    }
    return builder.build();
  }

  private static ProduceResponse append(int node, String topic, ByteBuffer batch) {
    var request =
        ProduceRequest.newBuilder().setTopic(topic).setBatch(ByteString.copyFrom(batch)).build();
    return eventually()
        .until(
            () -> {
              var call = LogServiceGrpc.newBlockingV2Stub(CHANNELS.get(node)).produce();
              call.write(request);
              ProduceResponse response = call.read();
              call.halfClose();
              return response;
            },
            response -> !TRANSIENT.contains(response.getError().getCode().name()));
  }

  private static <T> T retried(Callable<T> call) {
    return eventually()
        .ignoreExceptionsMatching(e ->
            ErrorMapping.detail(e) != null
                && TRANSIENT.contains(ErrorMapping.detail(e).getCode().name()))
        .until(call, Objects::nonNull);
  }
}
