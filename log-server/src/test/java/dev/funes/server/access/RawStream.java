package dev.funes.server.access;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.funes.proto.v1.Error;
import dev.funes.server.grpc.transport.ErrorMapping;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A call of any RPC that the client keeps open and never retries. */
final class RawStream extends ClientCall.Listener<Message> {
  private final ClientCall<Message, Message> call;
  private final Message prototype;
  private final BlockingQueue<Message> responses = new LinkedBlockingQueue<>();
  private final CompletableFuture<Status> status = new CompletableFuture<>();

  private volatile @Nullable Error error;

  /** Sends the first request, which is given in protobuf's text format. */
  @SuppressWarnings("unchecked") // Every method has protobuf messages.
  RawStream(Channel channel, MethodDescriptor<?, ?> method, String request) {
    var untyped = (MethodDescriptor<Message, Message>) method;
    prototype =
        Objects.requireNonNull(
            ((MethodDescriptor.PrototypeMarshaller<Message>) untyped.getRequestMarshaller())
                .getMessagePrototype());
    call = channel.newCall(untyped, CallOptions.DEFAULT);
    call.start(this, new Metadata());
    call.request(Integer.MAX_VALUE);
    send(request);
    if (method.getType().clientSendsOneMessage()) {
      call.halfClose();
    }
  }

  void send(String request) {
    Message.Builder message = prototype.newBuilderForType();
    try {
      TextFormat.merge(request, message);
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException(request, e);
    }
    call.sendMessage(message.build());
  }

  @Override
  public void onMessage(Message response) {
    responses.add(response);
  }

  @Override
  public void onClose(Status end, Metadata trailers) {
    error = ErrorMapping.detail(end.asRuntimeException(trailers));
    status.complete(end);
  }

  /** The next response as text, or else the status with which the call has ended. */
  String next() {
    await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .atMost(SecureClients.WAIT_MAX)
        .until(() -> !responses.isEmpty() || status.isDone());
    Message response = responses.poll();
    return response == null ? end() : response.toString();
  }

  /** Waits for the end of the call, and returns its code and description. */
  String end() {
    Status end = status.orTimeout(SecureClients.WAIT_MAX.toSeconds(), TimeUnit.SECONDS).join();
    return end.getCode() + ": " + end.getDescription();
  }

  /** The code of the error with which the call has ended; empty if there is none. */
  String errorCode() {
    Error known = error;
    return known == null ? "" : known.getCode().name();
  }

  boolean isOpen() {
    return !status.isDone();
  }

  void cancel() {
    call.cancel("the test is done", null);
  }
}
