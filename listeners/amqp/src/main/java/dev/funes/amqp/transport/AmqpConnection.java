package dev.funes.amqp.transport;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.amqp.channel.Channels;
import dev.funes.amqp.channel.Failures;
import dev.funes.amqp.channel.Session;
import dev.funes.amqp.wire.AmqpException;
import dev.funes.amqp.wire.Frame;
import dev.funes.amqp.wire.Input;
import dev.funes.amqp.wire.Method;
import dev.funes.amqp.wire.Output;
import dev.funes.amqp.wire.ReplyCode;
import dev.funes.amqp.wire.WireReader;
import dev.funes.amqp.wire.WireWriter;
import dev.funes.listener.Client;
import dev.funes.listener.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One client connection. It stops reading while its channels have too many waiting commands, or
 * while the client does not read its responses. All state belongs to the socket's event loop.
 */
final class AmqpConnection extends ChannelInboundHandlerAdapter {
  static final int TICK_MILLIS = 1_000;

  /** How long the client has to respond to {@code connection.close}. */
  private static final int CLOSE_SECONDS_MAX = 3;

  /** How long the commands that arrived before the end of the connection may take. */
  private static final int DRAIN_MILLIS_MAX = 60_000;

  /** How long a shutdown waits for confirms. */
  private static final int SHUTDOWN_MILLIS_MAX = 1_000;

  private enum State {
    GREETING,
    /** Reads frames: those of the handshake first, then those of channels. */
    RUNNING,
    /** Waits for the end of the connection, and ignores all other frames. */
    CLOSING,
    /** Ignores all input. */
    DEAF
  }

  private final Transport transport;
  private final Client client;
  private final SocketChannel socket;
  private final Output output;
  private final Heartbeats heartbeats;
  private final Handshake handshake;
  private final MemoryBudget.Share memory;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Input input = new Input();
  private State state = State.GREETING;
  private boolean inHandshakeStep;
  private boolean closeSent;
  private @Nullable Channels channels;

  AmqpConnection(Transport transport, Client client) {
    this.transport = transport;
    this.client = client;
    this.socket = client.channel();
    this.output = new Output(socket, Handshake.FIRST_FRAME_BYTES_MAX, () -> execute(() -> {}));
    this.heartbeats = new Heartbeats(output);
    this.handshake = new Handshake(transport, client, output, heartbeats, this::execute);
    this.memory = transport.memory().open(() -> execute(this::evict));
  }

  /** Completes when the socket is closed and the connection holds nothing. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  /** Confirms what it can in a short time, and then closes the connection. Any thread. */
  void shutDown() {
    AmqpException reason = ReplyCode.CONNECTION_FORCED.error("the node is shutting down");
    execute(
        () -> {
          if (state == State.GREETING) {
            closeSocket();
          } else if (state == State.RUNNING) {
            state = State.CLOSING;
            var _ =
                release(SHUTDOWN_MILLIS_MAX)
                    .copy()
                    .completeOnTimeout(null, SHUTDOWN_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .thenRunAsync(() -> sendClose(reason, 0), this::execute);
          }
        });
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    // All connections tick at the same moment, so idle ones wake the event loop once a second.
    int delay = TICK_MILLIS - Math.floorMod(System.nanoTime() / 1_000_000, TICK_MILLIS);
    var ticks =
        socket
            .eventLoop()
            .scheduleAtFixedRate(() -> run(this::tick), delay, TICK_MILLIS, TimeUnit.MILLISECONDS);
    var _ = socket.closeFuture().addListener(_ -> ticks.cancel(false));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    input.add((ByteBuf) bytes);
    run(heartbeats::noteActivity);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    crash(cause);
  }

  /** Publishes and acknowledgements that arrived before the socket closed still take effect. */
  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    state = State.DEAF;
    run(() -> {});
    var _ =
        release(DRAIN_MILLIS_MAX)
            .whenComplete(
                (_, _) -> {
                  memory.close();
                  client.connection().close();
                  ended.complete(null);
                });
  }

  /** Runs a task on the event loop, and then continues with the input. Any thread. */
  private void execute(Runnable task) {
    try {
      socket.eventLoop().execute(() -> run(task));
    } catch (RejectedExecutionException e) {
      // The listener has stopped and closed this connection.
    }
  }

  private void run(Runnable task) {
    try {
      task.run();
      if (channels != null && output.hasRecovered()) {
        channels.resume();
      }
      readInput();
      socket.config().setAutoRead(isReading());
      memory.set(
          input.capacityBytes()
              + output.unreadBytes()
              + (channels == null ? 0 : channels.heapBytes()));
    } catch (RuntimeException | Error e) {
      crash(e);
    }
  }

  private boolean isReading() {
    return state != State.RUNNING
        || (!inHandshakeStep
            && output.acceptsResponses()
            && (channels == null || channels.acceptsFrames()));
  }

  private void readInput() {
    if (state == State.GREETING && input.hasProtocolHeader()) {
      readProtocolHeader();
    }
    while ((state == State.RUNNING || state == State.CLOSING) && isReading() && readFrame()) {}
    if (state == State.DEAF) {
      input.clear();
    }
    input.compact();
  }

  private void readProtocolHeader() {
    if (input.readProtocolHeader()) {
      state = State.RUNNING;
      handshake.sendStart();
    } else {
      state = State.DEAF;
      log("it did not send the protocol header of AMQP 0-9-1", null);
      var _ = socket.writeAndFlush(Input.protocolHeader()).addListener(ChannelFutureListener.CLOSE);
    }
  }

  private boolean readFrame() {
    Frame frame;
    try {
      frame = input.readFrame(output.frameBytesMax());
    } catch (AmqpException e) {
      fail(e, 0);
      state = State.DEAF;
      return false;
    }
    try {
      if (frame != null) {
        accept(frame);
      }
    } catch (AmqpException e) {
      fail(e, 0);
    }
    return frame != null;
  }

  private void accept(Frame frame) {
    if (frame.channel() != 0) {
      if (channels == null || frame.type() == Frame.HEARTBEAT) {
        throw ReplyCode.UNEXPECTED_FRAME.error("unexpected frame on channel " + frame.channel());
      }
      if (state == State.RUNNING) {
        channels.accept(frame);
      }
    } else if (frame.type() == Frame.METHOD) {
      WireReader in = new WireReader(frame.payload());
      acceptMethod(Method.read(in), in);
    } else if (frame.type() != Frame.HEARTBEAT) {
      throw ReplyCode.UNEXPECTED_FRAME.error("unexpected content frame on channel 0");
    }
  }

  private void acceptMethod(Method method, WireReader in) {
    if (method == Method.CONNECTION_CLOSE) {
      state = State.CLOSING;
      var _ = release(DRAIN_MILLIS_MAX).thenRunAsync(this::confirmClose, this::execute);
    } else if (state == State.CLOSING) {
      if (method == Method.CONNECTION_CLOSE_OK) {
        closeSocket();
      }
    } else if (channels == null) {
      var step = handshake.accept(method, in);
      inHandshakeStep = true;
      var _ =
          step.whenComplete(
              (session, failure) -> execute(() -> handshakeStepDone(method, session, failure)));
    } else if (method == Method.CONNECTION_UPDATE_SECRET) {
      fail(ReplyCode.NOT_IMPLEMENTED.error("Funes does not support " + method), method.id());
    } else {
      fail(ReplyCode.CHANNEL_ERROR.error("unexpected '" + method + "' on channel 0"), method.id());
    }
  }

  private void handshakeStepDone(
      Method method, Optional<Session> session, @Nullable Throwable failure) {
    inHandshakeStep = false;
    if (failure != null) {
      fail(Failures.of(failure), method.id());
    } else if (session.isPresent() && state != State.RUNNING) {
      var _ = session.get().gateway().close();
    } else if (session.isPresent()) {
      channels =
          new Channels(
              session.get(), handshake.channelMax(), (error, cause) -> fail(error, cause.id()));
      output.send(0, WireWriter.of(Method.CONNECTION_OPEN_OK).string(""));
    }
  }

  private void tick() {
    if (channels != null) {
      channels.tick();
    }
    // Heartbeats cannot arrive during a pause. That excuses the client unless it caused the pause.
    if ((state != State.RUNNING || !isReading()) && output.acceptsResponses()) {
      heartbeats.noteActivity();
    }
    if (!heartbeats.check()) {
      client.close("it missed two heartbeats");
    } else if (state == State.RUNNING && handshake.isRevoked()) {
      fail(ReplyCode.CONNECTION_FORCED.error("the credential has expired or was revoked"), 0);
    }
  }

  private void evict() {
    client.close(
        "all connections together exceed their memory limit, which follows from"
            + " in-flight-bytes-max and fetch-bytes-max");
    abortChannels();
  }

  private void fail(AmqpException error, int methodId) {
    if (closeSent || !socket.isActive()) {
      abortChannels();
      return;
    }
    log(error.text(), null);
    transport.meters().countError(error.code());
    sendClose(error, methodId);
    abortChannels();
    var _ = release(DRAIN_MILLIS_MAX);
  }

  private void sendClose(AmqpException reason, int methodId) {
    if (!closeSent) {
      closeSent = true;
      state = state == State.DEAF ? state : State.CLOSING;
      output.sendLast(WireWriter.close(Method.CONNECTION_CLOSE, reason, methodId));
      closeSoon();
    }
  }

  private void confirmClose() {
    state = State.DEAF;
    closeSent = true;
    output.sendLast(WireWriter.of(Method.CONNECTION_CLOSE_OK));
    closeSoon();
  }

  /** The client closes the socket first, because closing it with unread input could lose frames. */
  private void closeSoon() {
    var _ = socket.eventLoop().schedule(this::closeSocket, CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
  }

  private void closeSocket() {
    var _ = socket.close();
  }

  private void abortChannels() {
    if (channels != null) {
      channels.abort();
    }
  }

  private CompletableFuture<Void> release(int drainMillisMax) {
    return channels == null ? completedFuture(null) : channels.close(drainMillisMax);
  }

  private void crash(Throwable cause) {
    if (!(cause instanceof IOException)) {
      log("internal error", cause);
    }
    closeSocket();
  }

  private void log(String reason, @Nullable Throwable cause) {
    transport.log().closed(client.connection().host(), "", reason, cause);
  }
}
