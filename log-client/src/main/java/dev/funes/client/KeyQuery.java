package dev.funes.client;

import com.google.protobuf.ByteString;
import dev.funes.proto.v1.LookUpKeyRequest;
import dev.funes.proto.v1.LookUpKeyResponse;
import dev.funes.proto.v1.TraceServiceGrpc;
import java.util.Objects;
import java.util.Optional;

/** What {@link Admin#get(KeyQuery)} looks up. Immutable. */
public final class KeyQuery {
  private final LookUpKeyRequest request;

  private KeyQuery(LookUpKeyRequest.Builder request) {
    this.request = request.build();
  }

  /** Asks for the latest value of a key, which is given by its bytes or in its decoded form. */
  public static KeyQuery of(String topic, byte[] key) {
    return new KeyQuery(
        LookUpKeyRequest.newBuilder().setTopic(topic).setKey(ByteString.copyFrom(key)));
  }

  /** Returns a copy that searches only this partition. */
  public KeyQuery withPartition(int partition) {
    return new KeyQuery(request.toBuilder().setPartition(partition));
  }

  /** Returns a copy that considers only the records before this position of each partition. */
  public KeyQuery at(LogPosition position) {
    Objects.requireNonNull(position, "position");
    LookUpKeyRequest.Builder copy = request.toBuilder().clearAt();
    if (position instanceof LogPosition.Start) {
      copy.setOffset(0);
    } else if (position instanceof LogPosition.At at) {
      copy.setOffset(at.offset());
    } else if (position instanceof LogPosition.Timestamp time) {
      copy.setTimestampMillis(time.millis());
    }
    return new KeyQuery(copy);
  }

  /** Like {@link #at}, for the position this many records before the end of each partition. */
  public KeyQuery beforeLast(long records) {
    return new KeyQuery(request.toBuilder().setRecordsBeforeEnd(records));
  }

  Optional<ConsumedRecord> run(UnaryCalls calls, OpenTransactionWait transactions) {
    // Counted from a response, because connecting is no wait for a transaction.
    Long waitingSinceNanos = null;
    LookUpKeyResponse response = LookUpKeyResponse.getDefaultInstance();
    do {
      response =
          calls.callSlow(
              TraceServiceGrpc.getLookUpKeyMethod(),
              request.toBuilder().setCursor(response.getCursor()).build());
      if (response.getOpenTransaction().isEmpty()) {
        waitingSinceNanos = null;
      } else if (waitingSinceNanos == null) {
        waitingSinceNanos = System.nanoTime();
      } else if (transactions.isOver(waitingSinceNanos)) {
        throw transactions.timedOut(response.getOpenTransaction());
      }
    } while (response.hasCursor());
    if (response.hasRemoved()) {
      throw new FunesException(ErrorCode.OFFSET_OUT_OF_RANGE, response.getRemoved(), "at", 0, null);
    }
    return response.hasRecord()
        ? Optional.of(
            new ConsumedRecord(
                request.getTopic(),
                response.getPartition(),
                FromProto.record(response.getRecord())))
        : Optional.empty();
  }
}
