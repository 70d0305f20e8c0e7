package dev.funes.amqp.channel;

import dev.funes.amqp.wire.AmqpException;
import dev.funes.amqp.wire.AmqpFrame;
import dev.funes.amqp.wire.AmqpMethod;
import dev.funes.amqp.wire.ReplyCode;
import dev.funes.amqp.wire.WireReader;
import dev.funes.amqp.wire.WireWriter;
import dev.funes.listener.LargeInput;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The channels of one connection. Only its event loop calls it. */
public final class AmqpChannels {

  private static final int CHANNEL_HEAP_BYTES = 1_024;

  private static final long INCOMPLETE_BYTES_MAX = 1 << 30;

  private final AmqpSession session;
  private final LargeInput large;
  private final int channelMax;
  private final BiConsumer<AmqpException, AmqpMethod> failConnection;
  private final Map<Integer, AmqpChannel> open = new HashMap<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private boolean closing;
  private long backlogBytes;
  private long spooledBacklogBytes;
  private long heldBytes;
  private boolean blocked;
  private @Nullable AmqpChannel receivesLarge;

  public AmqpChannels(
      AmqpSession session,
      LargeInput large,
      int channelMax,
      BiConsumer<AmqpException, AmqpMethod> failConnection) {
    this.large = large;
    this.session = session;
    this.channelMax = channelMax;
    this.failConnection = failConnection;
  }

  /**
   * Takes a frame of any channel but 0. Throws an {@link AmqpException} to close the connection.
   */
  public void accept(AmqpFrame frame) {
    int number = frame.channel();
    AmqpChannel channel = open.get(number);
    if (channel != null) {
      channel.accept(frame);
      trackLargeBody(channel);
      return;
    }
    AmqpMethod method =
        frame.type() == AmqpFrame.METHOD ? AmqpMethod.read(new WireReader(frame.payload())) : null;
    if (method == AmqpMethod.CHANNEL_CLOSE_OK) {
      return; // Both sides closed the channel at the same time.
    }
    if (method != AmqpMethod.CHANNEL_OPEN) {
      throw ReplyCode.CHANNEL_ERROR.error("expected 'channel.open'");
    }
    if (number > channelMax) {
      throw ReplyCode.NOT_ALLOWED.error(
          "channel %d is above the negotiated channel_max (%d)".formatted(number, channelMax));
    }
    open.put(number, new AmqpChannel(this, session, number));
    session.meters().channels.incrementAndGet();
    session.output().send(number, WireWriter.of(AmqpMethod.CHANNEL_OPEN_OK).uint32(0));
  }

  /**
   * Channels may interleave their frames. Only one has a reservation, because waiting for a second
   * would keep the first body from arriving. The other bodies go to the spool.
   */
  private void trackLargeBody(AmqpChannel channel) {
    if (receivesLarge != null && receivesLarge.incomingBodyBytes() == 0) {
      receivesLarge = null;
      large.received();
    }
    if (channel.equals(receivesLarge)
        || channel.isSpooling()
        || !large.needsReservation(channel.incomingBodyBytes())) {
      return;
    }
    if (receivesLarge == null) {
      receivesLarge = channel;
      large.announce(channel.incomingBodyBytes());
    } else {
      checkIncompleteBytes();
      channel.spoolBody();
    }
  }

  private void checkIncompleteBytes() {
    if (open.values().stream().mapToLong(AmqpChannel::incomingBodyBytes).sum()
        > INCOMPLETE_BYTES_MAX) {
      throw ReplyCode.NOT_ALLOWED.error(
          "the messages that the channels of a connection send at once must have at most %d bytes"
              .formatted(INCOMPLETE_BYTES_MAX));
    }
  }

  public boolean acceptsFrames() {
    return backlogBytes + spooledBacklogBytes < session.output().readAheadBytes();
  }

  public boolean hasPartialMessage() {
    return open.values().stream().anyMatch(channel -> channel.incomingBodyBytes() > 0);
  }

  /** An estimate of the memory that the channels hold. */
  public long heapBytes() {
    return backlogBytes + heldBytes + (long) open.size() * CHANNEL_HEAP_BYTES;
  }

  /** Continues what has waited for the client to read. */
  public void resume() {
    List.copyOf(open.values()).forEach(AmqpChannel::resume);
  }

  /** Call this once a second. */
  public void tick() {
    boolean waits = false;
    for (AmqpChannel channel : open.values()) {
      waits |= channel.tick();
    }
    if (waits != blocked && session.traits().acceptsBlocked() && session.output().isOpen()) {
      blocked = waits;
      WireWriter notice =
          waits
              ? WireWriter.of(AmqpMethod.CONNECTION_BLOCKED)
                  .string("over quota, or the node is busy")
              : WireWriter.of(AmqpMethod.CONNECTION_UNBLOCKED);
      session.output().send(0, notice);
    }
  }

  /** Drops the commands that have not started. */
  public void abort() {
    open.values().forEach(AmqpChannel::abort);
  }

  /**
   * Lets the channels run the commands that they have, and then ends the use of the gateway.
   * Further calls return the same result, which never fails.
   */
  public CompletableFuture<Void> close(int drainMillisMax) {
    if (!closing) {
      closing = true;
      session.output().stopDeliveries();
      var _ =
          endAll()
              .completeOnTimeout(null, drainMillisMax, TimeUnit.MILLISECONDS)
              .thenComposeAsync(_ -> closeGateway(), session.loop())
              .whenComplete((_, _) -> closed.complete(null));
    }
    return closed;
  }

  private CompletableFuture<Void> closeGateway() {
    abort();
    var _ = endAll();
    session.meters().channels.addAndGet(-open.size());
    open.clear();
    return session.gateway().close();
  }

  private CompletableFuture<Void> endAll() {
    return CompletableFuture.allOf(
        List.copyOf(open.values()).stream()
            .map(AmqpChannel::end)
            .toArray(CompletableFuture[]::new));
  }

  void remove(int number) {
    if (open.remove(number) != null) {
      session.meters().channels.decrementAndGet();
    }
  }

  void failConnection(AmqpException error, AmqpMethod method) {
    failConnection.accept(error, method);
  }

  /** Counts a command that waits or runs, or with the sign -1, one that has ended. */
  void countBacklog(AmqpCommand command, int sign) {
    backlogBytes += (long) sign * command.heapBytes();
    spooledBacklogBytes += command.spooled() == null ? 0 : (long) sign * command.spooled().length();
  }

  void countHeld(long bytes) {
    heldBytes += bytes;
  }
}
