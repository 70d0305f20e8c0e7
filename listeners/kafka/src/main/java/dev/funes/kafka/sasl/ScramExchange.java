package dev.funes.kafka.sasl;

import dev.funes.broker.Authenticator.ScramLogin;
import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.security.ScramCredential;
import dev.funes.security.ScramMechanism;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ClientFirstMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFinalMessage;
import org.apache.kafka.common.security.scram.internals.ScramMessages.ServerFirstMessage;
import org.jspecify.annotations.Nullable;

/**
 * SASL SCRAM (RFC 5802), with Kafka's parsers and signatures. Kafka's own server is not used,
 * because it rejects the nonce that older versions of librdkafka send.
 */
final class ScramExchange extends SaslExchange {
  /** Kafka's parser uses stack space for each character of a name. */
  private static final int MESSAGE_BYTES_MAX = 1_024;

  /** The state between the client's two messages. */
  private record Challenge(
      ScramLogin login,
      ScramCredential credential,
      ClientFirstMessage clientFirst,
      ServerFirstMessage serverFirst) {
    /** Older versions of librdkafka put the client's nonce in front a second time. */
    boolean isAnsweredBy(String nonce) {
      return nonce.equals(serverFirst.nonce())
          || nonce.equals(clientFirst.nonce() + serverFirst.nonce());
    }
  }

  private final ScramMechanism variant;
  private final ScramFormatter formatter;
  private @Nullable Challenge challenge;

  ScramExchange(Broker broker, BrokerConnection connection, String mechanism) {
    super(broker, connection, mechanism);
    this.variant =
        Arrays.stream(ScramMechanism.values())
            .filter(each -> each.saslName().equals(mechanism))
            .findFirst()
            .orElseThrow();
    try {
      this.formatter =
          new ScramFormatter(
              org.apache.kafka.common.security.scram.internals.ScramMechanism.forMechanismName(
                  mechanism));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JDK lacks an algorithm of " + mechanism, e);
    }
  }

  @Override
  public CompletableFuture<Step> evaluate(byte[] message) {
    if (message.length > MESSAGE_BYTES_MAX) {
      return malformed();
    }
    try {
      return challenge == null
          ? sendSalt(new ClientFirstMessage(message))
          : verifyProof(challenge, new ClientFinalMessage(message));
    } catch (SaslException | InvalidKeyException | RuntimeException e) {
      return malformed();
    }
  }

  private CompletableFuture<Step> sendSalt(ClientFirstMessage clientFirst) {
    String user = ScramFormatter.username(clientFirst.saslName());
    String authorizationId = ScramFormatter.username(clientFirst.authorizationId());
    if (!authorizationId.isEmpty() && !authorizationId.equals(user)) {
      return otherAuthorizationId(user);
    }
    if (clientFirst.extensions().tokenAuthenticated()) {
      return CompletableFuture.failedFuture(rejection("", "delegation tokens are not supported"));
    }
    return authenticator()
        .scram(connection, variant)
        .thenApply(login -> {
          ScramCredential credential = login.credential(user);
          var serverFirst =
              new ServerFirstMessage(
                  clientFirst.nonce(),
                  formatter.secureRandomString(),
                  credential.salt(),
                  credential.iterations());
          challenge = new Challenge(login, credential, clientFirst, serverFirst);
          return new Step(serverFirst.toBytes(), null);
        });
  }

  private CompletableFuture<Step> verifyProof(Challenge sent, ClientFinalMessage clientFinal)
      throws InvalidKeyException {
    byte[] storedKey = sent.credential.storedKey();
    byte[] clientSignature =
        formatter.clientSignature(storedKey, sent.clientFirst, sent.serverFirst, clientFinal);
    byte[] provedKey = formatter.storedKey(clientSignature, clientFinal.proof());
    if (!MessageDigest.isEqual(provedKey, storedKey) || !sent.isAnsweredBy(clientFinal.nonce())) {
      return sent.login.reject().thenApply(SaslExchange::done);
    }
    byte[] serverSignature =
        formatter.serverSignature(
            sent.credential.serverKey(), sent.clientFirst, sent.serverFirst, clientFinal);
    byte[] serverFinal = new ServerFinalMessage(null, serverSignature).toBytes();
    return CompletableFuture.completedFuture(new Step(serverFinal, sent.login.accept()));
  }
}
