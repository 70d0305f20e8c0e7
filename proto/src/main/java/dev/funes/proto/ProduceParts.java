package dev.funes.proto;

import com.google.protobuf.ByteString;
import dev.funes.proto.v1.ProduceRequest;
import java.util.function.Consumer;

/** Sends the requests of a Produce stream, a large batch in parts. */
public final class ProduceParts {
  /** A node accepts a batch of this size in one request. */
  private static final int WHOLE_BYTES_MAX = 4 << 20;

  private static final int PART_BYTES = 512 << 10;

  private ProduceParts() {}

  /** Passes the request to the stream, or an announcement of its batch and then the parts. */
  public static void send(ProduceRequest request, Consumer<ProduceRequest> stream) {
    ByteString batch = request.getBatch();
    if (batch.size() <= WHOLE_BYTES_MAX) {
      stream.accept(request);
      return;
    }
    stream.accept(request.toBuilder().setBatchBytes(batch.size()).clearOneFollows().build());
    for (int at = 0; at < batch.size(); at += PART_BYTES) {
      ByteString part = batch.substring(at, Math.min(at + PART_BYTES, batch.size()));
      stream.accept(ProduceRequest.newBuilder().setPart(part).build());
    }
  }
}
