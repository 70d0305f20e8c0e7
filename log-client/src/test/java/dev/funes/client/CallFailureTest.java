package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallFailureTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          RESOURCE_EXHAUSTED | Connection closed after GOAWAY. HTTP/2 error code: ENHANCE_YOUR_CALM
          INTERNAL           | Abrupt GOAWAY closed sent stream. HTTP/2 error code: PROTOCOL_ERROR
          INTERNAL           | RST_STREAM closed stream. HTTP/2 error code: INTERNAL_ERROR
          INTERNAL           | Encountered end-of-stream mid-frame
          UNAVAILABLE        | Network closed for unknown reason
          """)
  void aClosedConnectionIsTransientAndItsOutcomeUnknown(Status.Code code, String description) {
    CallFailure failure =
        CallFailure.of(code.toStatus().withDescription(description).asException());

    assertThat(failure.isTransient()).isTrue();
    assertThat(failure.isAmbiguous()).isTrue();
  }

  @Test
  void anExpiredDeadlineIsDescribedWithoutGrpcInternals() {
    Status status =
        Status.DEADLINE_EXCEEDED.withDescription("ClientCall started after CallOptions deadline");

    CallFailure failure = CallFailure.of(status.asException());

    assertThat(failure.code()).isEqualTo(ErrorCode.TIMEOUT);
    assertThat(failure.message()).isEqualTo("no response in time");
  }

  @Test
  void anOversizedMessageIsPermanent() {
    Status status = Status.RESOURCE_EXHAUSTED.withDescription("gRPC message exceeds maximum size");

    assertThat(CallFailure.of(status.asException()).code()).isEqualTo(ErrorCode.LIMIT_EXCEEDED);
  }
}
