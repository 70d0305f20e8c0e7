package dev.funes.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.ECKey;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.GroupOptions;
import dev.funes.client.Subscription;
import dev.funes.client.TopicSettings;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The streams and the membership of a native consumer end with its token. */
@Tag("slow")
final class TokenExpiryTest {
  private static final ECKey KEY = TestTokens.newKey("key");

  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withTokens(TestTokens.accepting(KEY));

  private static final Duration WAIT_MAX = Duration.ofMinutes(2);

  @Test
  void aMemberIsRemovedWhenItsLastTokenExpires() throws JOSEException {
    ClientConfig.Builder config =
        ClientConfig.builder().servers(CLUSTER.addresses()).tls(CLUSTER.caFile());
    String lasting = token(3_600);
    var options = GroupOptions.builder().sessionTimeout(Duration.ofMinutes(30)).build();
    try (Admin admin = Admin.open(config.token(() -> lasting).build())) {
      admin.createTopic("orders", 1, TopicSettings.DEFAULTS);
      String brief = token(5);
      try (Consumer consumer = Consumer.open(config.token(() -> brief).build(), "brief", options)) {
        assertThatThrownBy(
                () -> {
                  consumer.subscribe(Subscription.to("orders"));
                  var _ = consumer.poll(WAIT_MAX);
                })
            .isInstanceOfSatisfying(
                FunesException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHENTICATED));
        await()
            .atMost(WAIT_MAX)
            .until(() -> admin.listGroups().stream().allMatch(group -> group.memberCount() == 0));
      }
    }
  }

  private static String token(int seconds) throws JOSEException {
    return TestTokens.sign(
        KEY,
        TestTokens.validClaims().subject("admin").expirationTime(TestTokens.inSeconds(seconds)));
  }
}
