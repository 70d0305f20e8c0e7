package dev.funes.amqp.channel;

import dev.funes.amqp.wire.AmqpException;
import dev.funes.amqp.wire.AmqpFrame;
import dev.funes.amqp.wire.AmqpMethod;
import dev.funes.amqp.wire.ReplyCode;
import dev.funes.amqp.wire.WireReader;
import dev.funes.amqp.wire.WireWriter;
import dev.funes.broker.quota.SpooledBody;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Runs the commands of one channel in order, and closes it. */
final class AmqpChannel {
  private final AmqpChannels owner;
  private final AmqpSession session;
  private final ChannelResponder responder;
  private final CommandAssembler assembler;
  private final ChannelMethods methods;
  private final Queue<AmqpCommand> backlog = new ArrayDeque<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  /** The command that holds back the next one; null if none does. */
  private @Nullable AmqpCommand current;

  private int ticksWaited;

  /** True once the channel takes no more commands. It is released after those that it has. */
  private boolean ending;

  private boolean releasing;
  private boolean clientClosed;

  /** The {@code channel.close} that reports an error; null if there was none. */
  private @Nullable WireWriter errorClose;

  private long countedBytes;

  AmqpChannel(AmqpChannels owner, AmqpSession session, int number) {
    this.owner = owner;
    this.session = session;
    this.responder = new ChannelResponder(session, number);
    this.assembler = new CommandAssembler(session.limits().recordBytesMax());
    this.methods = new ChannelMethods(responder, this::fail);
  }

  void accept(AmqpFrame frame) {
    if (ending) {
      acceptWhileEnding(frame);
      return;
    }
    AmqpCommand command = assembler.add(frame);
    if (command != null && command.method() == AmqpMethod.CHANNEL_CLOSE) {
      clientClosed = true;
      ending = true;
    } else if (command != null && command.method() != AmqpMethod.CHANNEL_CLOSE_OK) {
      backlog.add(command);
      owner.countBacklog(command, 1);
    }
    run();
  }

  /** See {@link CommandAssembler#incomingBodyBytes}. */
  long incomingBodyBytes() {
    return ending ? 0 : assembler.incomingBodyBytes();
  }

  boolean isSpooling() {
    return assembler.isSpooling();
  }

  void spoolBody() {
    assembler.spool(session.output().spool());
  }

  /** Completes when the channel has run the commands that it has, and holds no message. */
  CompletableFuture<Void> end() {
    ending = true;
    run();
    return released;
  }

  /** Drops the commands that have not started. */
  void abort() {
    ending = true;
    methods.abort();
    backlog.forEach(command -> owner.countBacklog(command, -1));
    backlog.forEach(AmqpChannel::releaseBody);
    backlog.clear();
    if (current != null && current.method() == AmqpMethod.BASIC_PUBLISH) {
      endCurrent(); // It may be waiting for a quota, and now takes no further step.
    }
  }

  /** Continues after the client has read earlier frames. */
  void resume() {
    run();
    methods.consumers().onReady();
  }

  /** Returns true if a publish has waited since the previous call. */
  boolean tick() {
    methods.consumers().tick();
    countMemory();
    return current != null && current.method() == AmqpMethod.BASIC_PUBLISH && ++ticksWaited > 1;
  }

  private void run() {
    while (current == null && !backlog.isEmpty() && session.output().acceptsResponses()) {
      AmqpCommand command = backlog.remove();
      owner.countBacklog(command, -1);
      start(command);
    }
    if (ending && current == null && backlog.isEmpty() && !releasing) {
      releasing = true;
      assembler.clear();
      var _ = methods.release().whenCompleteAsync((_, _) -> finish(), session.loop());
    }
    countMemory();
  }

  private void start(AmqpCommand command) {
    CompletableFuture<Void> result;
    try {
      result =
          command.spooled() == null
              ? methods.execute(command)
              : publishSpooled(command, command.spooled());
    } catch (RuntimeException e) {
      result = CompletableFuture.failedFuture(e);
    }
    if (result.state() != Future.State.SUCCESS) {
      current = command;
      owner.countBacklog(command, 1);
      ticksWaited = 0;
      var _ = result.whenCompleteAsync((_, failure) -> completed(command, failure), session.loop());
    }
  }

  /** Reads the body back when the gateway has capacity, and keeps its memory until it is stored. */
  private CompletableFuture<Void> publishSpooled(AmqpCommand command, SpooledBody body) {
    return session
        .gateway()
        .capacity()
        .thenComposeAsync(_ -> body.load(), session.loop())
        .thenComposeAsync(
            bytes ->
                command.equals(current)
                    ? methods.execute(command.withBody(bytes))
                    : AmqpSession.DONE,
            session.loop())
        .thenComposeAsync(_ -> methods.published(), session.loop())
        .whenComplete((_, _) -> body.close());
  }

  private static void releaseBody(AmqpCommand command) {
    if (command.spooled() != null) {
      command.spooled().close();
    }
  }

  private void completed(AmqpCommand command, @Nullable Throwable failure) {
    endCurrent();
    if (failure != null) {
      fail(AmqpFailures.of(failure), command.method());
    }
    run();
  }

  private void endCurrent() {
    if (current != null) {
      owner.countBacklog(current, -1);
      current = null;
    }
  }

  private void fail(AmqpException error, AmqpMethod method) {
    if (errorClose != null) {
      return;
    }
    if (error.code().closesConnection()) {
      owner.failConnection(error, method);
      return;
    }
    session.meters().countError(error.code());
    errorClose = WireWriter.close(AmqpMethod.CHANNEL_CLOSE, error, method.id());
    abort();
    run();
  }

  /** The client learns that the channel is closed only after its messages are available again. */
  private void finish() {
    if (errorClose != null) {
      responder.send(errorClose);
    }
    released.complete(null);
    countMemory();
    if (clientClosed) {
      confirmClose();
    }
  }

  private void acceptWhileEnding(AmqpFrame frame) {
    AmqpMethod method =
        frame.type() == AmqpFrame.METHOD ? AmqpMethod.read(new WireReader(frame.payload())) : null;
    if (method == AmqpMethod.CHANNEL_CLOSE) {
      clientClosed = true;
      if (released.isDone()) {
        confirmClose();
      }
    } else if (method == AmqpMethod.CHANNEL_CLOSE_OK && released.isDone()) {
      owner.remove(responder.channel());
    } else if (method == AmqpMethod.CHANNEL_OPEN) {
      throw ReplyCode.CHANNEL_ERROR.error("second 'channel.open' seen");
    }
  }

  private void confirmClose() {
    responder.send(WireWriter.of(AmqpMethod.CHANNEL_CLOSE_OK));
    owner.remove(responder.channel());
  }

  private void countMemory() {
    long bytes = released.isDone() ? 0 : assembler.heapBytes() + methods.heapBytes();
    owner.countHeld(bytes - countedBytes);
    countedBytes = bytes;
  }
}
