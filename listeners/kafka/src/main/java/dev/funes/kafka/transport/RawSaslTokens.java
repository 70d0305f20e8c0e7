package dev.funes.kafka.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Carries the exchange that follows version 0 of SaslHandshake. Each message is a length and the
 * SASL bytes, without a request header. The only way to report a failure is to disconnect.
 */
final class RawSaslTokens extends ByteToMessageDecoder {
  private final TlsLogin login;
  private boolean evaluating;

  RawSaslTokens(TlsLogin login) {
    this.login = login;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (evaluating || !login.isExchanging()) {
      reject(in, "it sent more bytes before the response to its SASL message");
      return;
    }
    if (in.readableBytes() < Integer.BYTES) {
      return;
    }
    int length = in.getInt(in.readerIndex());
    if (length < 0 || length > TlsLogin.FRAME_BYTES_MAX) {
      reject(
          in,
          "a SASL message must have at most %d bytes, has %d"
              .formatted(TlsLogin.FRAME_BYTES_MAX, Integer.toUnsignedLong(length)));
    } else if (in.readableBytes() >= Integer.BYTES + length) {
      byte[] message = new byte[length];
      in.skipBytes(Integer.BYTES).readBytes(message);
      evaluating = true;
      var _ =
          login
              .evaluate(message)
              .thenAcceptAsync(response -> respond(context, response), context.executor());
    }
  }

  private void respond(ChannelHandlerContext context, SaslAuthenticateResponseData response) {
    if (response.errorCode() != Errors.NONE.code()) {
      login.close(response.errorMessage());
      return;
    }
    byte[] reply = response.authBytes();
    var _ =
        context.writeAndFlush(context.alloc().buffer().writeInt(reply.length).writeBytes(reply));
    evaluating = false;
    if (!login.isExchanging() && !context.isRemoved()) {
      context.pipeline().remove(this);
    }
  }

  private void reject(ByteBuf in, String reason) {
    in.skipBytes(in.readableBytes());
    login.close(reason);
  }
}
