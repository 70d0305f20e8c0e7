package dev.funes.listener;

import dev.funes.broker.quota.SpoolAccount;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * One connection of a {@link ProtocolServer}, and the last handler of its pipeline. All state
 * belongs to the socket's event loop, which calls the abstract methods. A subclass passes what it
 * does in {@code channelRead} to {@link #run}.
 */
public abstract class ProtocolConnection extends ChannelInboundHandlerAdapter implements Executor {
  public static final int TICK_MILLIS = 1_000;

  /** How long the client has to close the socket after the last frame. */
  private static final int CLOSE_SECONDS_MAX = 3;

  protected final AcceptedClient client;

  protected final LargeInput large;
  private final SpoolAccount spool;
  private final MemoryBudget budget;
  private final MemoryBudget.Share memory;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  @SuppressWarnings("this-escape") // only a share that holds bytes is evicted
  protected ProtocolConnection(AcceptedClient client, MemoryBudget budget) {
    this.client = client;
    this.budget = budget;
    this.large = new LargeInput(client, budget, this);
    this.spool = client.connection().quota().spool().open(client::close);
    client.connection().quota().markSpooled();
    this.memory = budget.open(() -> execute(this::evict));
  }

  /** Runs after every task: handles waiting input, and returns false to pause reading. */
  protected abstract boolean proceed();

  /** What the connection holds outside the gateway and the spool, such as partial input. */
  protected abstract long heldBytes();

  /** True if the client has sent only a part of a message. Called once for each tick. */
  protected abstract boolean hasPartialInput();

  /** Runs every {@link #TICK_MILLIS} while the socket is open. */
  protected abstract void tick();

  /** The node is stopping: acknowledge what is possible in a second, and close. May run twice. */
  protected abstract void shutDown();

  /** The socket has closed. The result completes when the connection holds nothing. */
  protected abstract CompletableFuture<?> release();

  /** What the connection's {@link SocketOutput} needs. */
  protected final SocketOutput.Context outputContext() {
    return new SocketOutput.Context(
        client.channel(), spool, budget::isTight, () -> execute(() -> {}));
  }

  /** Closes the connection because the listener has run out of memory. */
  protected void evict() {
    client.close(MemoryBudget.EXCEEDED);
  }

  /** Runs a task on the event loop, followed by {@link #proceed}. Any thread. */
  @Override
  public final void execute(Runnable task) {
    try {
      client.channel().eventLoop().execute(() -> run(task));
    } catch (RejectedExecutionException e) {
      // The listener has stopped and closed this connection.
    }
  }

  /** Runs a task now, followed by {@link #proceed}. An exception closes the connection. */
  protected final void run(Runnable task) {
    try {
      task.run();
      client.channel().config().setAutoRead(proceed());
      memory.set(Math.max(0, heldBytes() - large.reservedBytes()));
    } catch (RuntimeException | Error e) {
      crash(e);
    }
  }

  protected final void closeSocket() {
    var _ = client.channel().close();
  }

  /** Ends the output after what has been written; on a WebSocket, with a Close frame. */
  protected final void closeOutput(SocketOutput output) {
    output.whenSent(() -> {
      var _ =
          WebSocketStream.endOutput(client.channel())
              .addListener(_ -> {
                var _ = client.channel().shutdownOutput();
              });
    });
  }

  /** Lets the client close the socket first, because closing with unread input can lose output. */
  protected final void closeSoon() {
    var _ =
        client
            .channel()
            .eventLoop()
            .schedule(this::closeSocket, CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
  }

  @Override
  public final void handlerAdded(ChannelHandlerContext context) {
    // All connections tick at the same moment, so idle ones wake the event loop once a second.
    int delay = TICK_MILLIS - Math.floorMod(System.nanoTime() / 1_000_000, TICK_MILLIS);
    var ticks =
        context
            .executor()
            .scheduleAtFixedRate(
                () -> run(this::everyTick), delay, TICK_MILLIS, TimeUnit.MILLISECONDS);
    var _ = context.channel().closeFuture().addListener(_ -> ticks.cancel(false));
  }

  @Override
  public final void handlerRemoved(ChannelHandlerContext context) {
    large.close();
    var _ =
        release()
            .whenComplete((_, _) -> {
              memory.close();
              spool.close();
              client.connection().close();
              ended.complete(null);
            });
  }

  @Override
  public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    crash(cause);
  }

  /** Completes when the socket is closed and the connection holds nothing. */
  final CompletableFuture<Void> ended() {
    return ended;
  }

  private void everyTick() {
    memory.setAges(client.channel().config().isAutoRead() && hasPartialInput());
    tick();
  }

  private void crash(Throwable cause) {
    if (!(cause instanceof IOException)) {
      client.log("internal error", cause);
    }
    closeSocket();
  }
}
