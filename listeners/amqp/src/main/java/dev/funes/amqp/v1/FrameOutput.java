package dev.funes.amqp.v1;

import dev.funes.amqp.v1.message.AmqpTypes;
import dev.funes.listener.SocketOutput;
import io.netty.buffer.ByteBuf;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferUtils;
import org.apache.qpid.protonj2.engine.AMQPPerformativeEnvelopePool;
import org.apache.qpid.protonj2.engine.Engine;
import org.apache.qpid.protonj2.engine.EngineHandler;
import org.apache.qpid.protonj2.engine.EngineHandlerContext;
import org.apache.qpid.protonj2.engine.OutgoingAMQPEnvelope;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Performative;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the engine's frames to the socket, and merges the dispositions of consecutive deliveries
 * with the same outcome. Only the event loop calls it.
 */
final class FrameOutput implements EngineHandler {
  /** The rest of a frame's header after its size: the data offset, the type and channel 0. */
  private static final int CONNECTION_FRAME = 0x02000000;

  private final SocketOutput output;
  private final Executor loop;
  private final AMQPPerformativeEnvelopePool<OutgoingAMQPEnvelope> envelopes =
      AMQPPerformativeEnvelopePool.outgoingEnvelopePool();
  private @Nullable EngineHandlerContext encoder;
  private @Nullable Disposition range;
  private int rangeChannel;
  private boolean writesTransfer;

  FrameOutput(SocketOutput output, Executor loop) {
    this.output = output;
    this.loop = loop;
  }

  void install(Engine engine) {
    engine.pipeline().addFirst("dispositions", this);
    engine.outputConsumer(this::write);
  }

  @Override
  public void handleWrite(EngineHandlerContext context, OutgoingAMQPEnvelope frame) {
    encoder = context;
    switch (frame.getBody()) {
      case Disposition next -> {
        merge(next, frame.getChannel());
        frame.release();
      }
      // The engine sends it outside the window, and the detach says the same.
      case Transfer transfer when transfer.getAborted() -> frame.release();
      // The engine has failed, and the connection sends a better reason.
      case Close _ -> frame.release();
      case null, default -> {
        flushRange();
        writesTransfer = frame.getBody() instanceof Transfer;
        context.fireWrite(frame);
        writesTransfer = false;
      }
    }
  }

  void sendHeartbeat() {
    output.write(0, true, out -> writeFrame(out, new byte[0]));
  }

  /** Sends the last frames of the connection, even if the engine has failed. */
  void sendLast(Performative... frames) {
    flushRange();
    output.writeLast(
        out -> Stream.of(frames).forEach(frame -> writeFrame(out, AmqpTypes.encode(frame))));
  }

  private static void writeFrame(ByteBuf out, byte[] body) {
    out.writeInt(FrameInput.HEADER_BYTES + body.length).writeInt(CONNECTION_FRAME).writeBytes(body);
  }

  private void merge(Disposition next, int channel) {
    if (range != null
        && channel == rangeChannel
        && next.getFirst() == range.getLast() + 1
        && next.getRole() == range.getRole()
        && next.getSettled() == range.getSettled()
        && Objects.equals(next.getState(), range.getState())) {
      range.setLast(next.getFirst());
      return;
    }
    if (range == null) {
      loop.execute(this::flushRange);
    }
    flushRange();
    range = next.copy().setLast(next.getFirst());
    rangeChannel = channel;
  }

  private void flushRange() {
    Disposition complete = range;
    range = null;
    if (complete != null && encoder != null && encoder.engine().isRunning()) {
      encoder.fireWrite(envelopes.take(complete, rangeChannel, null));
    }
  }

  private void write(ProtonBuffer frame) {
    try (frame) {
      byte[] bytes = ProtonBufferUtils.toByteArray(frame);
      output.write(bytes.length, !writesTransfer, out -> out.writeBytes(bytes));
    }
  }
}
