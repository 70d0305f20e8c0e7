package dev.funes.aws.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.AccessRule;
import dev.funes.client.AccessRule.Operation;
import dev.funes.client.AccessRule.ResourceType;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CreatedAccessKey;
import dev.funes.security.tls.Pem;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.SqsException;

/** The AWS SDK against secure nodes. One of the two must forward what the other leads. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
class AccessKeysTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(2).withReplicationFactor(1).withSecurity().withListener("aws");

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static Admin admin;

  @BeforeAll
  static void connect() {
    admin = admin(1);
  }

  @AfterAll
  static void close() {
    admin.close();
  }

  @Test
  void aKeyHasTheRulesOfItsUserOnEveryNodeUntilItIsDeleted() {
    admin.security().createUser("ann", "ann's password");
    admin
        .security()
        .addRules(
            List.of(
                AccessRule.allow("ann", Operation.ALL, ResourceType.TOPIC, "ann").asPrefix(),
                AccessRule.allow("ann", Operation.ALL, ResourceType.GROUP, "ann").asPrefix()));
    List<String> messageIds = new ArrayList<>();
    for (int node : List.of(1, 2)) {
      CreatedAccessKey key;
      try (Admin here = admin(node)) {
        key = here.security().createAccessKey("ann");
      }
      try (SqsClient sqs = sqs(node, key)) {
        Map<QueueAttributeName, String> fifo = Map.of(QueueAttributeName.FIFO_QUEUE, "true");
        String url =
            sqs.createQueue(queue -> queue.queueName("ann.fifo").attributes(fifo)).queueUrl();
        var sent =
            sqs.sendMessage(message ->
                message
                    .queueUrl(url)
                    .messageBody("größer")
                    .messageGroupId("g")
                    .messageDeduplicationId("d"));

        messageIds.add(sent.messageId());
        assertError(() -> sqs.createQueue(queue -> queue.queueName("other")), "AccessDenied");
        admin.security().deleteAccessKey("ann", key.key().id());
        awaitRevoked(sqs);
      }
    }
    assertThat(messageIds.getLast()).as("the id of the duplicate").isEqualTo(messageIds.getFirst());
  }

  @Test
  void aWrongSecretAnUnknownKeyAndADeletedUserAreRejectedAndAudited() {
    admin.security().createUser("bob", "bob's password");
    CreatedAccessKey key = admin.security().createAccessKey("bob");
    try (SqsClient sqs = sqs(1, key);
        SqsClient wrong = sqs(1, credentials(key.key().id(), "wrong"), null);
        SqsClient swapped = sqs(1, credentials("s3cret", key.key().id()), null)) {
      assertThat(sqs.listQueues().queueUrls()).isEmpty();
      assertError(wrong::listQueues, "SignatureDoesNotMatch");
      assertError(swapped::listQueues, "InvalidClientTokenId");
      admin.security().deleteUser("bob");
      admin.security().createUser("bob", "bob's password");
      awaitRevoked(sqs);
    }

    Path audit = CLUSTER.node(1).replica().dataDirectory().resolve("audit/audit.log");
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(audit)
                .content()
                .containsPattern("\"admin\".*CreateAccessKey.*bob")
                .containsPattern("\"authenticated\".*bob.*SigV4")
                .containsPattern("authentication-failed.*bob.*SigV4.*" + key.key().id())
                .contains("DeleteUser", "the access key does not exist"));
    assertThat(audit).content().doesNotContain(key.secret(), "s3cret");
  }

  @Test
  void anUnsignedRequestNeedsACertificate() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(
        "admin",
        Pem.privateKey(CLUSTER.keyFile("admin")),
        new char[0],
        Pem.certificates(CLUSTER.certificateFile("admin")).toArray(Certificate[]::new));
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, new char[0]);
    try (SqsClient unsigned = sqs(1, AnonymousCredentialsProvider.create(), null);
        SqsClient certified =
            sqs(1, AnonymousCredentialsProvider.create(), keys.getKeyManagers())) {
      assertError(unsigned::listQueues, "MissingAuthenticationToken");
      assertThat(certified.listQueues(list -> list.queueNamePrefix("none")).queueUrls()).isEmpty();
    }
  }

  private static void awaitRevoked(SqsClient sqs) {
    await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> assertError(sqs::listQueues, "InvalidClientTokenId"));
  }

  private static void assertError(ThrowingCallable call, String code) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            SqsException.class, e -> assertThat(e.awsErrorDetails().errorCode()).startsWith(code));
  }

  private static Admin admin(int node) {
    return Admin.open(
        ClientConfig.builder()
            .servers(CLUSTER.address(node))
            .tls(CLUSTER.caFile())
            .certificate(CLUSTER.certificateFile("admin"), CLUSTER.keyFile("admin"))
            .build());
  }

  private static AwsCredentialsProvider credentials(String id, String secret) {
    return StaticCredentialsProvider.create(AwsBasicCredentials.create(id, secret));
  }

  private static SqsClient sqs(int node, CreatedAccessKey key) {
    return sqs(node, credentials(key.key().id(), key.secret()), null);
  }

  private static SqsClient sqs(int node, AwsCredentialsProvider credentials, KeyManager[] keys) {
    return SqsClient.builder()
        .endpointOverride(URI.create("https://" + CLUSTER.address("aws", node)))
        .region(Region.US_EAST_1)
        .defaultsMode(DefaultsMode.LEGACY)
        .credentialsProvider(credentials)
        .httpClientBuilder(
            UrlConnectionHttpClient.builder()
                .proxyConfiguration(proxy ->
                    proxy.useEnvironmentVariablesValues(false).useSystemPropertyValues(false))
                .tlsKeyManagersProvider(() -> keys)
                .tlsTrustManagersProvider(AccessKeysTest::trust))
        .overrideConfiguration(
            settings -> settings.retryStrategy(retries -> retries.maxAttempts(10)))
        .build();
  }

  private static TrustManager[] trust() {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setCertificateEntry("ca", Pem.certificates(CLUSTER.caFile()).getFirst());
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      return trust.getTrustManagers();
    } catch (GeneralSecurityException | IOException e) {
      throw new AssertionError(e);
    }
  }
}
