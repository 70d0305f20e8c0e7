package dev.funes.mqtt.session;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.Message;
import dev.funes.mqtt.message.OutboundMqttMessage;
import dev.funes.mqtt.wire.MqttException;
import dev.funes.mqtt.wire.MqttOutput;
import io.netty.handler.codec.mqtt.MqttProperties;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * What the parts of a session share.
 *
 * @param loop the connection's event loop, to which all their state belongs
 * @param onFailure ends the connection with the error
 */
public record MqttSessionContext(
    GatewayClient gateway,
    MqttOutput output,
    Executor loop,
    InstantSource clock,
    MqttMeters meters,
    Consumer<MqttException> onFailure) {
  static final CompletableFuture<Void> DONE = completedFuture(null);

  void fail(Throwable cause) {
    onFailure.accept(MqttFailures.of(cause));
  }

  /** Only MQTT 5 has properties. */
  MqttProperties properties(Message message, List<Integer> subscriptionIds) {
    return output.isVersion5()
        ? OutboundMqttMessage.properties(message, subscriptionIds, clock.millis())
        : MqttProperties.NO_PROPERTIES;
  }
}
