package dev.funes.amqp.v1;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.amqp.AmqpException;
import com.rabbitmq.client.amqp.Connection;
import com.rabbitmq.client.amqp.Management;
import com.rabbitmq.client.amqp.Management.QueueInfo;
import com.rabbitmq.client.amqp.Management.QueueType;
import com.rabbitmq.client.amqp.Publisher;
import dev.funes.amqp.Amqp;
import dev.funes.amqp.TestBroker;
import dev.funes.amqp.v1.message.AmqpTypes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Declarations over {@code /management}. */
@Tag("cluster")
@Tag("portable")
class ManagementTest {
  @RegisterExtension static final TestBroker broker = new TestBroker();
  @RegisterExtension final Amqp10Clients clients = new Amqp10Clients(broker);

  // Without a plus sign: the client leaves it unescaped in a query, where it means a space.
  private final String name = Amqp.name() + " ä/;=&?%";
  private Connection connection;
  private Management management;

  @BeforeEach
  void connect() {
    connection =
        clients.closing(
            Amqp10Clients.builder(broker.address()).virtualHost(Amqp.VIRTUAL_HOST).build());
    management = connection.management();
  }

  @Test
  void aQueueIsDeclaredAsIn091AndThenPurgedAndDeleted() throws Exception {
    var spec = management.queue(name).type(QueueType.QUORUM).messageTtl(Duration.ofHours(1));
    spec.declare();
    QueueInfo queue = spec.declare();
    assertThat(
            List.of(
                queue.name(), queue.type(), queue.durable(), queue.exclusive(), queue.autoDelete()))
        .isEqualTo(List.of(name, QueueType.QUORUM, true, false, false));
    assertThat(queue.arguments())
        .isEqualTo(Map.of("x-queue-type", "quorum", "x-message-ttl", 3_600_000L));
    assertThat(queue.members()).containsExactly(queue.leader());
    var channel = broker.channel();
    channel.queueDeclare(name, true, false, false, queue.arguments());
    assertThatThrownBy(spec.messageTtl(Duration.ofHours(2))::declare)
        .hasMessageContainingAll("409", "inequivalent arg 'x-message-ttl'");

    Amqp.send(channel, name, "a", "b");
    assertThat(management.queueInfo(name).messageCount()).isEqualTo(2);
    assertThat(management.queuePurge(name).messageCount()).isEqualTo(2);
    management.queueDelete(name);
    management.queueDelete(name);
    assertThatThrownBy(() -> management.queueInfo(name))
        .isInstanceOf(AmqpException.AmqpEntityDoesNotExistException.class);
  }

  @Test
  void aStreamHasItsRetentionAndCannotBePurged() {
    QueueInfo stream =
        management.queue(name).stream().maxAge(Duration.ofHours(1)).queue().declare();

    assertThat(stream.type()).isEqualTo(QueueType.STREAM);
    assertThat(stream.arguments()).containsEntry("x-max-age", "3600s");
    assertThatThrownBy(() -> management.queuePurge(name)).hasMessageContaining("400");
  }

  @Test
  void aQueueWithAGeneratedNameIsExclusiveToItsConnection() {
    QueueInfo queue = management.queue().exclusive(true).autoDelete(true).declare();
    assertThat(List.of(queue.exclusive(), queue.autoDelete())).containsOnly(true);
    Connection owner = connection;
    connect();

    assertThatThrownBy(() -> management.queueDelete(queue.name()))
        .hasMessageContainingAll("400", "exclusive");
    owner.close();
    Amqp.eventually()
        .untilAsserted(() ->
            assertThatThrownBy(() -> management.queueInfo(queue.name()))
                .isInstanceOf(AmqpException.AmqpEntityDoesNotExistException.class));
  }

  @Test
  void bindingsAreRemovedWithAndWithoutArguments() throws Exception {
    String entry = name + "-entry";
    Map<String, Object> arguments = Map.of("x-match", "any", "int", 1, "long", 2L, "float", 0.1f);
    management.queue(name).declare();
    management.exchange(entry).type("fanout").declare();
    management.exchange(name).type("headers").declare();
    management.binding().sourceExchange(entry).destinationExchange(name).key(name).bind();
    management
        .binding()
        .sourceExchange(name)
        .destinationQueue(name)
        .key(name)
        .arguments(arguments)
        .bind();
    management
        .binding()
        .sourceExchange(name)
        .destinationQueue(name)
        .key(name)
        .argument("int", 7)
        .bind();
    Publisher publisher = connection.publisherBuilder().exchange(entry).build();
    assertThat(List.of(isRouted(publisher, 1), isRouted(publisher, 2), isRouted(publisher, 7)))
        .containsExactly(true, false, true);

    management
        .unbind()
        .sourceExchange(name)
        .destinationQueue(name)
        .key(name)
        .arguments(arguments)
        .unbind();
    assertThat(List.of(isRouted(publisher, 1), isRouted(publisher, 7)))
        .containsExactly(false, true);
    management.unbind().sourceExchange(entry).destinationExchange(name).key(name).unbind();
    assertThat(isRouted(publisher, 7)).isFalse();

    assertThatThrownBy(management.exchange(name).type("topic")::declare)
        .hasMessageContainingAll("409", "inequivalent arg 'type'");
    assertThatThrownBy(management.exchange(name).type("odd")::declare)
        .hasMessageContainingAll("400", "odd");
    management.exchangeDelete(name);
    assertThatThrownBy(management.binding().sourceExchange(name).destinationQueue(name)::bind)
        .hasMessageContaining("no exchange");
  }

  @Test
  void aBindingIsRemovedWhateverTheWidthsOfItsNumbers() throws Exception {
    bindAndUnbind(
        List.of(
            Map.of("a", (byte) -1, "b", (short) 2, "c", (byte) 3),
            Map.of("a", 1, "b", 2L, "c", 3, "d", 0.1f, "e", 0.5, "f", 6),
            Map.of("a", 1, "b", 2, "c", 3, "d", 4, "e", 5, "f", 6, "g", 7, "h", 0.1f)));
  }

  @Test
  void aBindingWithNestedArgumentsIsRemoved() throws Exception {
    TestBroker.onlyFunes(); // With RabbitMQ 4.2, the call succeeds and the binding stays.
    bindAndUnbind(List.of(Map.of("a", List.of("x", 1L), "b", Map.of("c", true))));
  }

  private void bindAndUnbind(List<Map<String, Object>> bindings) throws Exception {
    management.queue(name).declare();
    management.exchange(name).type("fanout").declare();
    Publisher publisher = connection.publisherBuilder().exchange(name).build();

    for (Map<String, Object> arguments : bindings) {
      management
          .binding()
          .sourceExchange(name)
          .destinationQueue(name)
          .key("k")
          .arguments(arguments)
          .bind();
      assertThat(isRouted(publisher, 1)).isTrue();
      management
          .unbind()
          .sourceExchange(name)
          .destinationQueue(name)
          .key("k")
          .arguments(arguments)
          .unbind();
      assertThat(isRouted(publisher, 1)).as("routed after removing %s", arguments).isFalse();
    }
  }

  @Test
  void aBindingThatItsClientCouldNotRemoveIsRejected() throws Exception {
    TestBroker.onlyFunes();
    management.queue(name).declare();
    management.exchange(name).type("fanout").declare();

    for (Object value : List.of(new UUID(1, 2), List.of(1))) {
      assertThatThrownBy(
              management
                      .binding()
                      .sourceExchange(name)
                      .destinationQueue(name)
                      .argument("tenant", value)
                  ::bind)
          .hasMessageContainingAll("400", "'tenant'");
    }
    assertThat(isRouted(connection.publisherBuilder().exchange(name).build(), 1)).isFalse();
  }

  @Test
  void aDenialEndsOnlyTheSession() {
    TestBroker.onlyFunes();
    assertThatThrownBy(management.queue("amq.reserved")::declare)
        .isInstanceOf(AmqpException.AmqpSecurityException.class);

    Amqp.eventually()
        .ignoreExceptions()
        .until(() -> connection.management().queue(name).declare().name(), name::equals);
  }

  @Test
  void pipelinedRequestsRunInOrderAndInvalidOnesChangeNothing() throws Exception {
    TestBroker.onlyFunes();
    record Call(String method, String to, Object body, String response) {}
    String queue = "/queues/" + Amqp.name();
    List<Call> calls =
        List.of(
            new Call("PUT", queue, "text", "400 the body must be a map"),
            new Call("PUT", queue, Map.of("durable", 1), "400 durable must be a boolean"),
            new Call("PUT", queue, Map.of("durabel", true), "400 the field 'durabel'"),
            new Call(
                "PUT",
                queue,
                Map.of("arguments", Map.of("x-expires", 0)),
                "409 invalid arg 'x-expires'"),
            new Call("PUT", "/queues/", null, "400 Funes does not support"),
            new Call("GET", "/queues/%", null, "400 '%'"),
            new Call(null, null, null, "400 Funes does not support"),
            new Call("GET", "/bindings?src=a", null, "400 the parameter dstq"),
            new Call("PUT", queue, null, "201"),
            new Call("DELETE", queue + "?if-empty=true", null, "400 Funes does not support"),
            new Call("PUT", queue, null, "200"),
            new Call("PUT", "/auth/tokens", new Binary("guest".getBytes(UTF_8)), "204"));
    FrameClient client = clients.session();
    client.send(FrameClient.sender("/management").setName("pair").setHandle(0));
    client.read(Attach.class);
    client.send(FrameClient.receiver("/management").setName("pair").setHandle(1));
    client.send(client.credit(client.read(Attach.class), calls.size()));

    for (Call call : calls) {

      client.send(
          client.transfer(0).setSettled(true),
          AmqpTypes.encode(
              new Properties().setSubject(call.method).setTo(call.to), new AmqpValue<>(call.body)));
    }

    for (Call call : calls) {
      FrameClient.Delivery response = client.receive();
      assertThat(
              response.section(Properties.class).getSubject()
                  + " "
                  + response.section(AmqpValue.class).getValue())
          .startsWith(call.response);
    }
  }

  private static boolean isRouted(Publisher publisher, int value) throws Exception {
    return Amqp10Clients.publish(publisher, publisher.message(new byte[1]).property("int", value))
            .status()
        == Publisher.Status.ACCEPTED;
  }
}
