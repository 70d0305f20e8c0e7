package dev.funes.http.management;

import static dev.funes.http.management.ProvisionedBroker.isAllowed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exclusive queues follow changes of permissions, whether they are stored or in memory. */
@Tag("cluster")
class ExclusiveQueueAccessTest {
  @RegisterExtension static final ProvisionedBroker BROKER = new ProvisionedBroker();

  private Connection user;

  @BeforeEach
  void connect() throws Exception {
    BROKER.root().expect("201 PUT vhosts/@v {}");
    BROKER.user("@u", "");
    BROKER.permit("@u", "@v", ".*", ".*", ".*");
    user = BROKER.connect("@u", "@v");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readingNeedsTheCurrentPermission(boolean stored) throws Exception {
    String queue = queueWithMessages(stored, 2);
    assertThat(user.createChannel().basicGet(queue, true)).isNotNull();

    BROKER.permit("@u", "@v", ".*", ".*", "");
    assertThat(isAllowed(user, on -> on.basicGet(queue, true))).isFalse();
    assertThat(isAllowed(user, on -> on.basicConsume(queue, new DefaultConsumer(on)))).isFalse();
    assertThat(isAllowed(user, on -> on.queuePurge(queue))).isFalse();

    BROKER.permit("@u", "@v", "", "", ".*");
    assertThat(user.createChannel().basicGet(queue, true)).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachRevocationEndsTheConsumersAndRequeuesTheirMessages(boolean stored) throws Exception {
    ProvisionedBroker.onlyFunes(); // RabbitMQ lets a running consumer continue.
    String queue = queueWithMessages(stored, 1);

    Channel first = consumeOne(queue);
    BROKER.permit("@u", "@v", ".*", ".*", "");
    await().until(() -> !first.isOpen());
    assertThat(first.getCloseReason()).hasMessageContaining("reply-code=403");

    BROKER.permit("@u", "@v", ".*", ".*", ".*");
    Channel second = consumeOne(queue);
    BROKER.root().expect("204 DELETE permissions/@v/@u");
    await().until(() -> !second.isOpen());
  }

  private Channel consumeOne(String queue) throws Exception {
    Channel channel = user.createChannel();
    CompletableFuture<Void> delivered = new CompletableFuture<>();
    channel.basicConsume(queue, false, (_, _) -> delivered.complete(null), _ -> {});
    delivered.get(60, TimeUnit.SECONDS);
    return channel;
  }

  private String queueWithMessages(boolean stored, int count) throws Exception {
    Channel channel = user.createChannel();
    Map<String, Object> arguments = stored ? Map.of("x-max-length", 10) : Map.of();
    String queue = channel.queueDeclare("", false, true, false, arguments).getQueue();
    channel.confirmSelect();
    for (int i = 0; i < count; i++) {
      channel.basicPublish("", queue, null, null);
    }
    channel.waitForConfirmsOrDie();
    return queue;
  }
}
