package dev.funes.kafka.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.TopicSettings;
import dev.funes.kafka.sasl.TokenIssuer;
import dev.funes.proto.v1.AlterUserRequest;
import dev.funes.proto.v1.UserCondition;
import dev.funes.server.testing.FunesCluster;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.utils.Utils;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/**
 * Sends marked secrets and awkward names in good and bad requests of both protocols, and then
 * searches the node's log, the error texts and the data directory with its audit log.
 */
@Tag("cluster")
final class SecretsTest {
  private static final TokenIssuer ISSUER = new TokenIssuer();

  @RegisterExtension
  static final FunesCluster NODE =
      FunesCluster.ofNodes(1).withListener("kafka").withTokens(ISSUER.settings());

  private static final SecurityFixture CLIENTS = new SecurityFixture(NODE);
  private static final String MARK = "s3cr3tMARK";
  private static final String PASSWORD = MARK + "-right";
  private static final String WRONG = MARK + "-wrong";
  private static final String FORGERY =
      "x\nFORGED" + (char) 0x1b + "[2J" + (char) 0x2028 + (char) 0x202e;
  private static final String PATH = "../../escaped";

  private final List<String> secrets = new ArrayList<>(List.of(MARK));
  private final Queue<String> logged = new ConcurrentLinkedQueue<>();
  private final StringBuilder errors = new StringBuilder();
  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final Logger own = (Logger) LoggerFactory.getLogger("dev.funes");
  private final AppenderBase<ILoggingEvent> capture =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (!event.getLoggerName().startsWith("org.apache.kafka.clients")) {
            logged.add(event.getFormattedMessage());
            logged.add(ThrowableProxyUtil.asString(event.getThrowableProxy()));
          }
        }
      };

  @BeforeEach
  void captureTheLog() {
    capture.start();
    root.addAppender(capture);
    own.setLevel(Level.TRACE);
  }

  @AfterEach
  void restoreTheLog() {
    own.setLevel(null);
    root.detachAppender(capture);
  }

  @Test
  void noSecretIsLoggedReportedOrStoredAndNamesStayText() throws Exception {
    Path data = NODE.node(1).config().data();
    sendPasswords();
    sendTokens();
    sendKeys();
    sendNames();
    NODE.stop(1); // This completes the audit log.

    String audit = Files.readString(data.resolve("audit/audit.log"));
    assertThat(audit)
        .contains("\"authenticated\"", "\"authentication-failed\"", "\"denied\"", "\"admin\"")
        .contains("x\\nFORGED\\u001B[2J\\u2028\\u202E")
        .matches("[ -~\n]+");
    assertThat(audit.lines()).allMatch(line -> line.startsWith("{\"time\":") && line.endsWith("}"));
    String log = String.join("\n", logged);
    assertThat(log).contains("has shut down");
    for (CharSequence text : List.of(log, errors)) {
      assertThat(text).doesNotContain(secrets.toArray(String[]::new));
      assertThat(text)
          .doesNotContain("\nFORGED", "" + (char) 0x1b, "" + (char) 0x2028, "" + (char) 0x202e);
    }
    List<Path> withUser = new ArrayList<>();
    for (Path file : files(data)) {
      String content = Files.readString(file, ISO_8859_1);
      assertThat(secrets).as("secrets in %s", file).noneMatch(content::contains);
      if (content.contains("alice")) {
        withUser.add(file);
      }
    }
    assertThat(withUser).as("the audit log and the metadata").hasSizeGreaterThan(1);
    assertThat(files(data.resolve("..").normalize()))
        .noneMatch(file -> file.toString().contains("escaped"));
  }

  private void sendPasswords() throws Exception {
    try (var kafka = CLIENTS.kafkaAdmin("admin")) {
      setPassword("alice", PASSWORD, UserCondition.USER_CONDITION_ABSENT);
      fails(() -> setPassword("alice", WRONG, UserCondition.USER_CONDITION_ABSENT));
      fails(() -> setPassword("nobody", WRONG, UserCondition.USER_CONDITION_PRESENT));
      kafka.alterUserScramCredentials(List.of(credential("bob", 4096))).all().get();
      fails(() -> kafka.alterUserScramCredentials(List.of(credential("bob", 100))).all().get());
    }
    for (String password : List.of(WRONG + "\n", WRONG.repeat(100))) {
      fails(() -> alterUser("", password));
    }
    login(CLIENTS.tls().password("bob", PASSWORD));
    fails(() -> alterUser(basic("alice", PASSWORD), WRONG)); // Denied.
    for (String header :
        List.of(
            basic("alice", WRONG),
            "Basic " + WRONG,
            "Basic " + base64(WRONG),
            WRONG,
            WRONG + " " + WRONG)) {
      fails(() -> alterUser(header, WRONG));
    }
    for (String mechanism : List.of("PLAIN", "SCRAM-SHA-256")) {
      login(CLIENTS.kafka(mechanism, "alice", PASSWORD));
      fails(() -> login(CLIENTS.kafka(mechanism, "alice", WRONG)));
    }
  }

  private void sendTokens() throws Exception {
    String valid = token(3_600);
    login(CLIENTS.tls().token(() -> valid));
    login(kafkaToken(valid));
    String forged = valid.substring(0, valid.lastIndexOf('.') + 1) + MARK;
    for (String invalid :
        List.of(token(-3_600), forged, WRONG, base64(WRONG).replace("=", "") + ".e30." + MARK)) {
      fails(() -> alterUser("Bearer " + invalid, WRONG));
      fails(() -> login(kafkaToken(invalid)));
    }
  }

  /**
   * The node's own key must stay out of sight, and so must a key that a client pastes by mistake.
   */
  private void sendKeys() throws IOException {
    Path nodeKey = Objects.requireNonNull(NODE.node(1).config().security()).tls().key();
    secrets.add(Files.readAllLines(nodeKey).get(2));
    String key = Files.readAllLines(NODE.keyFile("admin")).get(2);
    secrets.add(key);
    fails(() -> alterUser("Bearer " + key, key));
    fails(() -> login(CLIENTS.kafka("PLAIN", "alice", key)));
  }

  private void sendNames() throws Exception {
    fails(() -> alterUser(basic(FORGERY, WRONG), WRONG));
    Map<String, Object> settings = CLIENTS.kafka("admin");
    settings.put("client.id", "x\nFORGED");
    try (Admin admin = CLIENTS.admin();
        var kafka = org.apache.kafka.clients.admin.Admin.create(settings)) {
      for (String name : List.of(FORGERY, PATH)) {
        fails(() -> admin.createTopic(name, 1, TopicSettings.DEFAULTS));
        fails(() -> kafka.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get());
      }
      fails(() -> setPassword(FORGERY, PASSWORD, UserCondition.USER_CONDITION_ABSENT));
      fails(() -> kafka.alterUserScramCredentials(List.of(credential(FORGERY, 4096))).all().get());
      fails(() -> admin.deleteGroup(FORGERY));

      setPassword(PATH, PASSWORD, UserCondition.USER_CONDITION_ABSENT);
      login(CLIENTS.tls().password(PATH, PASSWORD));
      var _ = admin.createTopic("orders", 1, TopicSettings.DEFAULTS);
      kafka
          .alterConsumerGroupOffsets(
              PATH, Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0, FORGERY)))
          .all()
          .get();
      assertThat(admin.committedOffsets(PATH))
          .extracting(CommittedOffset::metadata)
          .containsExactly(FORGERY);
    }
  }

  private void fails(ThrowingCallable call) {
    Throwable failure = catchThrowable(call);
    assertThat(failure).isNotNull();
    errors.append(Utils.stackTrace(failure));
  }

  /**
   * Calls as the administrator, unless the header is not empty. No client library checks it first.
   */
  private static void alterUser(String authorization, String password) throws IOException {
    Metadata headers = new Metadata();
    if (!authorization.isEmpty()) {
      headers.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
    }
    CLIENTS.security(stub ->
        stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
            .alterUser(user("carol", password).build()));
  }

  private static void setPassword(String name, String password, UserCondition condition)
      throws IOException {
    CLIENTS.security(stub -> stub.alterUser(user(name, password).setCondition(condition).build()));
  }

  private static AlterUserRequest.Builder user(String name, String password) {
    return AlterUserRequest.newBuilder().setName(name).setPassword(password);
  }

  private static void login(ClientConfig.Builder config) {
    try (Admin admin = Admin.open(config.build())) {
      assertThat(admin.listTopics()).isEmpty();
    }
  }

  private static void login(Map<String, Object> settings) throws Exception {
    try (var admin = org.apache.kafka.clients.admin.Admin.create(settings)) {
      admin.listTopics().names().get();
    }
  }

  private static UserScramCredentialUpsertion credential(String user, int iterations) {
    return new UserScramCredentialUpsertion(
        user, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, iterations), PASSWORD);
  }

  private String basic(String user, String password) {
    return "Basic " + base64(user + ":" + password);
  }

  private String base64(String secret) {
    String encoded = Base64.getEncoder().encodeToString(secret.getBytes(UTF_8));
    secrets.add(encoded.replace("=", ""));
    return encoded;
  }

  private String token(int seconds) {
    String token = ISSUER.token("carol", Instant.now().plusSeconds(seconds));
    secrets.add(token.substring(token.lastIndexOf('.') + 1));
    return token;
  }

  private static Map<String, Object> kafkaToken(String token) {
    Map<String, Object> settings = CLIENTS.kafkaTls("SASL_SSL");
    settings.put("sasl.mechanism", "OAUTHBEARER");
    settings.put("sasl.login.callback.handler.class", GivenToken.class);
    settings.put(
        "sasl.jaas.config",
        "%s required token=\"%s\";".formatted(OAuthBearerLoginModule.class.getName(), token));
    return settings;
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  /** Sends the token of the JAAS configuration without looking at it. */
  public static final class GivenToken implements AuthenticateCallbackHandler {
    private String token = "";

    @Override
    public void configure(Map<String, ?> config, String name, List<AppConfigurationEntry> jaas) {
      token = String.valueOf(jaas.getFirst().getOptions().get("token"));
    }

    @Override
    public void handle(Callback[] callbacks) {
      if (callbacks[0] instanceof OAuthBearerTokenCallback callback) {
        long now = Instant.now().toEpochMilli();
        callback.token(new BasicOAuthBearerToken(token, Set.of(), now + 3_600_000, "carol", now));
      }
    }

    @Override
    public void close() {}
  }
}
