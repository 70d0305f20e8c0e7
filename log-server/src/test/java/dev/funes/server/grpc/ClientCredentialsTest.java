package dev.funes.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.ECKey;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.ErrorCode;
import dev.funes.client.OffsetReset;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Subscription;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the Java client does when its credentials are rejected, expire or are renewed. */
@Tag("cluster")
class ClientCredentialsTest {
  private static final Duration WAIT_MAX = Duration.ofSeconds(60);
  private static final ECKey KEY = TestTokens.newKey("current");

  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withTokens(TestTokens.accepting(KEY));

  private static ClientConfig.Builder client() {
    return ClientConfig.builder()
        .servers(CLUSTER.addresses())
        .tls(CLUSTER.caFile())
        .requestTimeout(WAIT_MAX)
        .offsetReset(OffsetReset.START);
  }

  private static ClientConfig as(String user) {
    return client().certificate(CLUSTER.certificateFile(user), CLUSTER.keyFile(user)).build();
  }

  private static void createTopic(String topic) {
    try (Admin admin = Admin.open(as("admin"))) {
      var _ = admin.createTopic(topic, 1, TopicSettings.DEFAULTS);
    }
  }

  private static String token(ECKey key, Date expiry) {
    try {
      return TestTokens.sign(key, TestTokens.validClaims().expirationTime(expiry));
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  private static long send(Producer producer, String topic) {
    return producer.send(ProducerRecord.of(topic, null, new byte[1])).join().offset();
  }

  private static void assertFails(ErrorCode code, ThrowingCallable operation) {
    Throwable thrown = catchThrowable(operation);
    assertThat(thrown instanceof CompletionException ? thrown.getCause() : thrown)
        .hasFieldOrPropertyWithValue("code", code)
        .hasMessageNotContaining("planted");
  }

  private static void pollUntilFailure(Consumer consumer) {
    await().atMost(WAIT_MAX).pollInSameThread().until(() -> consumer.poll(WAIT_MAX).size() < 0);
  }

  @Test
  void wrongCredentialsEndACallAtOnce() {
    ECKey foreign = TestTokens.newKey("current");
    List<ClientConfig.Builder> clients =
        List.of(
            client(),
            client().password("nobody", "planted-password"),
            client().token(() -> "planted token"),
            client().token(() -> token(foreign, TestTokens.inSeconds(3_600))), // new every time
            client()
                .token(() -> {
                  throw new IllegalStateException("planted");
                }));

    for (ClientConfig.Builder config : clients) {
      try (Admin admin = Admin.open(config.build())) {
        assertFails(ErrorCode.UNAUTHENTICATED, admin::listTopics);
      }
    }
  }

  @Test
  void aDenialEndsAProducerAConsumerAndAMember() {
    createTopic("private");
    try (Producer producer = Producer.open(as("stranger"));
        Consumer reader = Consumer.open(as("stranger"), null);
        Consumer member = Consumer.open(as("stranger"), "group")) {
      reader.assign(List.of(new TopicPartition("private", 0)));
      member.subscribe(Subscription.to("private"));

      assertFails(ErrorCode.PERMISSION_DENIED, () -> send(producer, "private"));
      assertFails(ErrorCode.PERMISSION_DENIED, () -> pollUntilFailure(reader));
      assertFails(ErrorCode.PERMISSION_DENIED, () -> pollUntilFailure(member));
    }
  }

  /** Each call gets a token that expires within 3 s, so the streams outlive their tokens. */
  @Test
  @Tag("slow")
  void streamsMoveToARenewedTokenAndEndWhenThereIsNone() {
    createTopic("renewed");
    AtomicReference<String> frozen = new AtomicReference<>("");
    AtomicInteger issued = new AtomicInteger();
    ClientConfig config =
        client()
            .token(() -> {
              issued.incrementAndGet();
              return frozen.get().isEmpty() ? token(KEY, TestTokens.inSeconds(3)) : frozen.get();
            })
            .build();
    try (Producer producer = Producer.open(config);
        Consumer member = Consumer.open(config, "renewed")) {
      member.subscribe(Subscription.to("renewed"));
      List<Long> sent = new ArrayList<>();
      List<Long> received = new ArrayList<>();
      Runnable exchange =
          () -> {
            sent.add(send(producer, "renewed"));
            await()
                .atMost(WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(() -> {
                  member.poll(Duration.ofMillis(100)).forEach(r -> received.add(r.offset()));
                  return received.contains(sent.getLast());
                });
          };
      exchange.run();
      int issuedBefore = issued.get();
      Instant swept = Instant.now().plusSeconds(5);
      while (Instant.now().isBefore(swept) || issued.get() == issuedBefore) {
        exchange.run();
      }
      // After a stall of 2 s the member rejoins, and receives its uncommitted records again.
      assertThat(received.stream().distinct().toList())
          .isEqualTo(sent)
          .hasSize(sent.getLast().intValue() + 1);

      frozen.set(token(KEY, TestTokens.inSeconds(-60)));
      assertFails(ErrorCode.UNAUTHENTICATED, () -> pollUntilFailure(member));
      assertFails(
          ErrorCode.UNAUTHENTICATED,
          () ->
              await()
                  .atMost(WAIT_MAX)
                  .pollInSameThread()
                  .until(() -> send(producer, "renewed") < 0));
      assertFails(ErrorCode.UNAUTHENTICATED, () -> send(producer, "renewed"));
    }
  }
}
