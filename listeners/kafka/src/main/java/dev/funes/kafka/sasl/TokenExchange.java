package dev.funes.kafka.sasl;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerClientInitialResponse;

/** SASL OAUTHBEARER (RFC 7628). Extensions are ignored. */
final class TokenExchange extends SaslExchange {
  private static final byte SEPARATOR = 1;

  /** Kafka's parser uses stack space for each key and value. */
  private static final int SEPARATORS_MAX = 64;

  /** It does so for each character of the authorization id too, which precedes the first key. */
  private static final int HEADER_BYTES_MAX = 800;

  TokenExchange(Broker broker, BrokerConnection connection) {
    super(broker, connection, OAUTHBEARER);
  }

  @Override
  public CompletableFuture<Step> evaluate(byte[] message) {
    int[] separators =
        IntStream.range(0, message.length).filter(i -> message[i] == SEPARATOR).toArray();
    if (separators.length == 0
        || separators.length > SEPARATORS_MAX
        || separators[0] > HEADER_BYTES_MAX) {
      return malformed();
    }
    OAuthBearerClientInitialResponse parsed;
    try {
      parsed = new OAuthBearerClientInitialResponse(message);
    } catch (SaslException | RuntimeException e) {
      return malformed();
    }
    return authenticator()
        .token(connection, OAUTHBEARER, parsed.authorizationId(), parsed.tokenValue())
        .thenApply(SaslExchange::done);
  }
}
