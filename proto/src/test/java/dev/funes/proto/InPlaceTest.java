package dev.funes.proto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.ProduceRequest;
import io.grpc.KnownLength;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class InPlaceTest {
  private static final ByteString BATCH = ByteString.copyFromUtf8("batch".repeat(100));
  private static final ProduceRequest REQUEST =
      ProduceRequest.newBuilder().setTopic("orders").setBatch(BATCH).setOneFollows(true).build();

  private final InPlace<ProduceRequest> marshaller =
      new InPlace<>(
          LogServiceGrpc.getProduceMethod().getRequestMarshaller(), ProduceRequest.parser());

  private static final class Received extends ByteArrayInputStream implements KnownLength {
    Received(ByteString bytes) {
      super(bytes.toByteArray());
    }
  }

  @Test
  @SuppressWarnings("ByteBufferBackingArray") // The entire backing array is under test.
  void leavesTheBatchInTheArrayOfItsMessage() {
    ProduceRequest parsed = marshaller.parse(new Received(REQUEST.toByteString()));

    ByteBuffer batch = ByteViews.of(parsed.getBatch());
    assertThat(parsed).isEqualTo(REQUEST);
    assertThat(batch).isEqualTo(BATCH.asReadOnlyByteBuffer());
    assertThat(batch.array()).isEqualTo(REQUEST.toByteArray());
  }

  @Test
  void retainsNoMoreThanTheSerializedSize() {
    ByteString overwritten =
        ProduceRequest.newBuilder().setTopic("x".repeat(100_000)).build().toByteString();

    ProduceRequest parsed =
        marshaller.parse(new Received(overwritten.concat(REQUEST.toByteString())));

    assertThat(parsed).isEqualTo(REQUEST);
    assertThat(ByteViews.of(parsed.getBatch()).array()).hasSize(BATCH.size());
  }

  @Test
  void readsAStreamOfUnknownLength() {
    assertThat(marshaller.parse(new ByteArrayInputStream(REQUEST.toByteArray())))
        .isEqualTo(REQUEST);
  }

  @Test
  void rejectsAMessageThatEndsWithinItsBatch() {
    Received cut = new Received(REQUEST.toByteString().substring(0, 100));

    assertThatExceptionOfType(StatusRuntimeException.class)
        .isThrownBy(() -> marshaller.parse(cut))
        .withCauseInstanceOf(InvalidProtocolBufferException.class);
  }

  @Test
  void aViewCoversEmptyAndConcatenatedByteStrings() {
    ByteString twice = BATCH.concat(BATCH);

    assertThat(ByteViews.of(twice)).isEqualTo(ByteBuffer.wrap(twice.toByteArray()));
    assertThat(ByteViews.of(ByteString.EMPTY).remaining()).isZero();
  }
}
