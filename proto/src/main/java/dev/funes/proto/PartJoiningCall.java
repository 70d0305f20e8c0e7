package dev.funes.proto;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import dev.funes.proto.v1.ResponsePart;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import java.util.function.Function;

/**
 * A call that joins the parts of large responses. Its listener sees whole responses, and one
 * requested response includes all its parts.
 *
 * @param <Q> the request type
 * @param <R> the response type
 */
public final class PartJoiningCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
  /** Far above the largest response, so that only a corrupt size reaches it. */
  private static final int RESPONSE_BYTES_MAX = 256 << 20;

  private final Parser<R> parser;
  private final Function<R, ResponsePart> partOf;

  /**
   * Wraps a call that has not started.
   *
   * @param partOf returns the part of a response, which is empty if it has none
   */
  public PartJoiningCall(
      ClientCall<Q, R> call, Parser<R> parser, Function<R, ResponsePart> partOf) {
    super(call);
    this.parser = parser;
    this.partOf = partOf;
  }

  @Override
  public void start(Listener<R> listener, Metadata headers) {
    super.start(new Joiner(listener), headers);
  }

  /** gRPC cancels the call if a method throws. */
  private final class Joiner extends SimpleForwardingClientCallListener<R> {
    private byte[] joined = new byte[0];
    private int length;

    Joiner(Listener<R> listener) {
      super(listener);
    }

    @Override
    public void onMessage(R response) {
      ResponsePart part = partOf.apply(response);
      if (part.getTotalBytes() == 0) {
        super.onMessage(response);
        return;
      }
      if (length == 0 && part.getTotalBytes() <= RESPONSE_BYTES_MAX) {
        joined = new byte[part.getTotalBytes()];
      }
      if (part.getTotalBytes() != joined.length || part.getData().size() > joined.length - length) {
        throw new IllegalStateException(
            "a part does not fit in a response of " + part.getTotalBytes() + " bytes");
      }
      part.getData().copyTo(joined, length);
      length += part.getData().size();
      if (length < joined.length) {
        request(1);
      } else {
        super.onMessage(take());
      }
    }

    private R take() {
      CodedInputStream input = UnsafeByteOperations.unsafeWrap(joined).newCodedInput();
      input.enableAliasing(true);
      joined = new byte[0];
      length = 0;
      try {
        return parser.parseFrom(input);
      } catch (InvalidProtocolBufferException e) {
        throw new IllegalStateException("the parts of a response are not a valid message", e);
      }
    }
  }
}
