package dev.funes.kafka.sasl;

import dev.funes.broker.Authenticator;
import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.security.Principal;
import dev.funes.security.ScramMechanism;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The server's side of one SASL exchange. The caller waits for each result before it continues. */
public abstract class SaslExchange {
  /**
   * The response to one message.
   *
   * @param principal null if the exchange continues
   */
  @SuppressWarnings("ArrayRecordComponent") // Kafka's messages hold arrays.
  public record Step(byte[] reply, @Nullable Principal principal) {}

  static final String PLAIN = "PLAIN";
  static final String OAUTHBEARER = "OAUTHBEARER";

  private static final List<String> WITH_PASSWORD =
      List.of(PLAIN, ScramMechanism.SHA_256.saslName(), ScramMechanism.SHA_512.saslName());

  final BrokerConnection connection;
  private final Broker broker;
  private final String mechanism;

  SaslExchange(Broker broker, BrokerConnection connection, String mechanism) {
    this.broker = broker;
    this.connection = connection;
    this.mechanism = mechanism;
  }

  /** The names of the mechanisms that a secure node offers. */
  public static List<String> mechanisms(Broker broker) {
    return !broker.nodeSecurity().orElseThrow().acceptsTokens()
        ? WITH_PASSWORD
        : Stream.concat(WITH_PASSWORD.stream(), Stream.of(OAUTHBEARER)).toList();
  }

  /** Starts an exchange for one of the {@link #mechanisms}. */
  public static SaslExchange start(Broker broker, BrokerConnection connection, String mechanism) {
    return switch (mechanism) {
      case PLAIN -> new PlainExchange(broker, connection);
      case OAUTHBEARER -> new TokenExchange(broker, connection);
      default -> new ScramExchange(broker, connection, mechanism);
    };
  }

  /** Never throws. The future fails as the {@link Authenticator} specifies. */
  public abstract CompletableFuture<Step> evaluate(byte[] message);

  /** Records a failure that does not depend on any credential, and returns it. */
  public final BrokerException rejection(String user, String reason) {
    broker.audit().rejected(connection, mechanism, user, reason);
    return new BrokerException(BrokerErrors.unauthenticated(reason));
  }

  final Authenticator authenticator() {
    return broker.authenticator();
  }

  /** The exceptions of Kafka's parsers may quote the message, so their text is never used. */
  final CompletableFuture<Step> malformed() {
    return CompletableFuture.failedFuture(
        rejection("", "the " + mechanism + " message is malformed"));
  }

  final CompletableFuture<Step> otherAuthorizationId(String user) {
    return CompletableFuture.failedFuture(
        rejection(user, "the authorization id must be empty or equal the user name"));
  }

  static Step done(Principal principal) {
    return new Step(new byte[0], principal);
  }
}
