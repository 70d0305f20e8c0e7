package dev.funes.kafka.transport;

import dev.funes.broker.BrokerConnection;
import dev.funes.broker.RequestContext;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.security.Principal;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The identity of one connection. Only {@link #context} may be called off its event loop. */
interface KafkaLogin {
  BrokerConnection connection();

  /** Throws IllegalStateException before the client has authenticated. */
  RequestContext context();

  /** Returns why the frame closes its connection; null if it may be read and served. */
  @Nullable String problem(FrameHeader header);

  SaslHandshakeResponseData handshake(KafkaRequest request, String mechanism);

  CompletableFuture<SaslAuthenticateResponseData> authenticate(
      KafkaRequest request, byte[] message);

  /** For a plaintext connection. It rejects SASL as Kafka does on a listener without SASL. */
  static KafkaLogin anonymous(BrokerConnection connection) {
    return new Anonymous(RequestContext.ofClient(Principal.ANONYMOUS, connection));
  }

  /** See {@link #anonymous}. */
  record Anonymous(RequestContext context) implements KafkaLogin {
    @Override
    public BrokerConnection connection() {
      return context.connection();
    }

    @Override
    public @Nullable String problem(FrameHeader header) {
      return null;
    }

    @Override
    public SaslHandshakeResponseData handshake(KafkaRequest request, String mechanism) {
      return new SaslHandshakeResponseData().setErrorCode(Errors.ILLEGAL_SASL_STATE.code());
    }

    @Override
    public CompletableFuture<SaslAuthenticateResponseData> authenticate(
        KafkaRequest request, byte[] message) {
      return CompletableFuture.completedFuture(
          new SaslAuthenticateResponseData()
              .setErrorCode(Errors.ILLEGAL_SASL_STATE.code())
              .setErrorMessage("SASL is available only over TLS"));
    }
  }
}
