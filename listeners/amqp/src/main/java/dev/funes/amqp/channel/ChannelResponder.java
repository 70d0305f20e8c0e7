package dev.funes.amqp.channel;

import dev.funes.amqp.wire.AmqpMethod;
import dev.funes.amqp.wire.WireWriter;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends the responses of one channel. */
record ChannelResponder(AmqpSession session, int channel) {
  void send(WireWriter method) {
    session.output().send(channel, method);
  }

  /** Sends a method without fields. */
  CompletableFuture<Void> ok(AmqpMethod method) {
    send(WireWriter.of(method));
    return AmqpSession.DONE;
  }

  /** Sends a method without fields once the operation has succeeded. */
  CompletableFuture<Void> ok(CompletableFuture<?> operation, boolean noWait, AmqpMethod method) {
    return after(operation, noWait, _ -> WireWriter.of(method));
  }

  /** Sends a response once the operation has succeeded, unless the client asked for none. */
  <T> CompletableFuture<Void> after(
      CompletableFuture<T> operation, boolean noWait, Function<T, WireWriter> response) {
    return session.then(
        operation,
        result -> {
          WireWriter method = response.apply(result);
          if (!noWait) {
            send(method);
          }
        });
  }
}
