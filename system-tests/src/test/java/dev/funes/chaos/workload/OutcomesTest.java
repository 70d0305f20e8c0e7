package dev.funes.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.history.Outcome;
import io.grpc.Status;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

final class OutcomesTest {
  @Test
  void aKafkaTimeoutLeavesTheOutcomeUnknown() {
    assertThat(Outcomes.of(new TimeoutException())).isEqualTo(Outcome.UNKNOWN);
  }

  @Test
  void timeoutsAndRebalancesAreNotFatal() {
    assertThat(Outcomes.isFatal(new KafkaException(new TimeoutException()))).isFalse();
    assertThat(Outcomes.isFatal(new CommitFailedException())).isFalse();
    assertThat(Outcomes.isFatal(Status.UNAVAILABLE.asRuntimeException())).isFalse();
  }

  @Test
  void securityErrorsAndUnexpectedKafkaErrorsAreFatal() {
    assertThat(Outcomes.isFatal(new SaslAuthenticationException("wrong password"))).isTrue();
    assertThat(Outcomes.isFatal(new KafkaException(new GroupAuthorizationException("g")))).isTrue();
    assertThat(Outcomes.isFatal(new KafkaException("unexpected error in a response"))).isTrue();
    assertThat(Outcomes.isFatal(Status.UNAUTHENTICATED.asRuntimeException())).isTrue();
    assertThat(Outcomes.isFatal(Status.PERMISSION_DENIED.asRuntimeException())).isTrue();
  }
}
