package dev.funes.kafka.sasl;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import java.util.concurrent.CompletableFuture;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;

/**
 * SASL PLAIN (RFC 4616). Kafka's server cannot wait for a result, so it only parses the message and
 * checks the authorization id. The password is verified afterwards.
 */
final class PlainExchange extends SaslExchange {
  private String user = "";
  private String password = "";

  PlainExchange(Broker broker, BrokerConnection connection) {
    super(broker, connection, PLAIN);
  }

  @Override
  public CompletableFuture<Step> evaluate(byte[] message) {
    try {
      var _ = new PlainSaslServer(this::capture).evaluateResponse(message);
    } catch (RuntimeException e) {
      return user.isEmpty() ? malformed() : otherAuthorizationId(user);
    }
    return authenticator()
        .password(connection, PLAIN, user, password)
        .thenApply(SaslExchange::done);
  }

  private void capture(Callback[] callbacks) {
    for (Callback callback : callbacks) {
      if (callback instanceof NameCallback name) {
        user = name.getDefaultName();
      } else if (callback instanceof PlainAuthenticateCallback check) {
        password = new String(check.password());
        check.authenticated(true);
      }
    }
  }
}
