package dev.funes.kafka.sasl;

import dev.funes.broker.Authenticator.ScramLogin;
import dev.funes.broker.Broker;
import dev.funes.broker.Connection;
import dev.funes.security.ScramMechanism;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.jspecify.annotations.Nullable;

/** SASL SCRAM (RFC 5802). Kafka's server runs the exchange, with the broker's credentials. */
final class ScramExchange extends SaslExchange {
  /** Kafka's parser uses stack space for each character of a name. */
  private static final int MESSAGE_BYTES_MAX = 1_024;

  private final SaslServer server;
  private @Nullable ScramLogin login;
  private String user = "";

  ScramExchange(Broker broker, Connection connection, String mechanism) {
    super(broker, connection, mechanism);
    try {
      this.server =
          new ScramSaslServer(
              org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                  mechanism),
              Map.of(),
              this::supplyCredential);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JDK lacks an algorithm of " + mechanism, e);
    }
  }

  @Override
  public CompletableFuture<Step> evaluate(byte[] message) {
    if (message.length > MESSAGE_BYTES_MAX) {
      return malformed();
    }
    if (login != null) {
      return verifyProof(login, message);
    }
    ScramMechanism variant =
        Arrays.stream(ScramMechanism.values())
            .filter(each -> each.saslName().equals(mechanism()))
            .findFirst()
            .orElseThrow();
    return authenticator()
        .scram(connection, variant)
        .thenCompose(
            started -> {
              login = started;
              return sendSalt(message);
            });
  }

  private CompletableFuture<Step> sendSalt(byte[] clientFirst) {
    try {
      return CompletableFuture.completedFuture(
          new Step(server.evaluateResponse(clientFirst), null));
    } catch (SaslAuthenticationException e) {
      return otherAuthorizationId(user);
    } catch (SaslException | RuntimeException e) {
      return malformed();
    }
  }

  private CompletableFuture<Step> verifyProof(ScramLogin started, byte[] clientFinal) {
    try {
      byte[] serverFinal = server.evaluateResponse(clientFinal);
      return CompletableFuture.completedFuture(new Step(serverFinal, started.accept()));
    } catch (SaslException | RuntimeException e) {
      return started.reject().thenApply(SaslExchange::done);
    }
  }

  private void supplyCredential(Callback[] callbacks) {
    for (Callback callback : callbacks) {
      if (callback instanceof NameCallback name) {
        user = name.getDefaultName();
      } else if (callback instanceof ScramCredentialCallback lookup) {
        var stored = Objects.requireNonNull(login).credential(user);
        lookup.scramCredential(
            new ScramCredential(
                stored.salt(), stored.storedKey(), stored.serverKey(), stored.iterations()));
      }
    }
  }
}
