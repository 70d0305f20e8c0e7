package dev.funes.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.OpOutcome;
import io.grpc.Status;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

final class WriteOutcomesTest {
  @Test
  void aKafkaTimeoutLeavesTheOutcomeUnknown() {
    assertThat(WriteOutcomes.of(new TimeoutException())).isEqualTo(OpOutcome.UNKNOWN);
  }

  @Test
  void timeoutsAndRebalancesAreNotFatal() {
    assertThat(WriteOutcomes.isFatal(new KafkaException(new TimeoutException()))).isFalse();
    assertThat(WriteOutcomes.isFatal(new CommitFailedException())).isFalse();
    assertThat(WriteOutcomes.isFatal(Status.UNAVAILABLE.asRuntimeException())).isFalse();
  }

  @Test
  void securityErrorsAndUnexpectedKafkaErrorsAreFatal() {
    assertThat(WriteOutcomes.isFatal(new SaslAuthenticationException("wrong password"))).isTrue();
    assertThat(WriteOutcomes.isFatal(new KafkaException(new GroupAuthorizationException("g"))))
        .isTrue();
    assertThat(WriteOutcomes.isFatal(new KafkaException("unexpected error in a response")))
        .isTrue();
    assertThat(WriteOutcomes.isFatal(Status.UNAUTHENTICATED.asRuntimeException())).isTrue();
    assertThat(WriteOutcomes.isFatal(Status.PERMISSION_DENIED.asRuntimeException())).isTrue();
  }
}
