package dev.funes.server.grpc.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.LeaderHint;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ErrorMappingTest {
  @ParameterizedTest
  @EnumSource
  void everyErrorSurvivesTheRoundTripThroughAStatus(ErrorCode code) {
    BrokerError error =
        new BrokerError(
            code,
            "batch.crc is wrong",
            "batch.crc",
            7,
            100,
            new LeaderHint(new NodeId(2), "b", 7070),
            List.of());

    StatusRuntimeException status = ErrorMapping.status(error);

    assertThat(status.getStatus().isOk()).isFalse();
    assertThat(status.getStatus().getDescription()).isEqualTo("batch.crc is wrong");
    assertThat(ErrorMapping.carried(status)).isEqualTo(error);
  }

  @Test
  void theBrokerHasEveryCodeOfTheApi() {
    assertThat(dev.funes.proto.v1.ErrorCode.getDescriptor().getValues())
        .extracting(value -> value.getName())
        .filteredOn(name -> !name.equals("ERROR_CODE_UNSPECIFIED"))
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(ErrorCode.values()).map(ErrorCode::name).toList());
  }

  @Test
  void keepsTheMessageOfACodeFromANewerNode() {
    var newer = dev.funes.proto.v1.Error.newBuilder().setCodeValue(999).setMessage("why").build();

    assertThat(ErrorMapping.decode(newer)).isEqualTo(BrokerErrors.of(ErrorCode.INTERNAL, "why"));
  }

  @Test
  void choosesStatusesThatClientsActOn() {
    assertThat(code(BrokerErrors.invalid("topic", "x"))).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(code(BrokerErrors.unknownTopic("t"))).isEqualTo(Status.Code.NOT_FOUND);
    assertThat(code(BrokerErrors.retry("busy", 5))).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(code(BrokerErrors.unavailable("no leader"))).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(code(BrokerErrors.unknownOutcome("timeout"))).isEqualTo(Status.Code.UNKNOWN);
  }

  @Test
  void hidesWhatIsInternal() {
    BrokerError error = BrokerErrors.from(new IllegalStateException("secret"));

    assertThat(error.code()).isEqualTo(ErrorCode.INTERNAL);
    assertThat(error.message()).doesNotContain("secret");
  }

  @Test
  void namesTheLeaderWhenItIsKnown() {
    Placement placement =
        Placement.of("c", List.of(new NodeEndpoint(new NodeId(1), "localhost", 7070, 7080)));

    BrokerError known = BrokerErrors.notLeader(placement, new NodeId(1));
    BrokerError unknown = BrokerErrors.notLeader(placement, null);

    assertThat(known.code()).isEqualTo(ErrorCode.NOT_LEADER);
    assertThat(known.leader()).isEqualTo(new LeaderHint(new NodeId(1), "localhost", 7070));
    assertThat(unknown.code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(unknown.retryAfterMillis()).isPositive();
  }

  private static Status.Code code(BrokerError error) {
    return ErrorMapping.status(error).getStatus().getCode();
  }
}
