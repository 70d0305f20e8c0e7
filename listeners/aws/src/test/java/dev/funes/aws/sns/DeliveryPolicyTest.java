package dev.funes.aws.sns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DeliveryPolicyTest {
  @Test
  void theDefaultIsThreeRetriesTwentySecondsApart() {
    assertThat(seconds("", "")).containsExactly(20L, 20L, 20L);
  }

  @Test
  void retriesGoThroughFourPhases() {
    String policy =
        "{'healthyRetryPolicy':{'minDelayTarget':1,'maxDelayTarget':9,'numRetries':7,'numNoDelayRetries':2,'numMinDelayRetries':1,'numMaxDelayRetries':1,'backoffFunction':'%s'}}";
    assertThat(seconds("", policy.formatted("linear"))).containsExactly(0L, 0L, 1L, 1L, 5L, 9L, 9L);
    assertThat(seconds("", policy.formatted("exponential")))
        .containsExactly(0L, 0L, 1L, 1L, 3L, 9L, 9L);
  }

  @Test
  void aSubscriptionOverridesItsTopicUnlessThatIsDisabled() {
    String topic =
        "{'http':{'defaultHealthyRetryPolicy':{'numRetries':1},'disableSubscriptionOverrides':%s}}";
    String own = "{'healthyRetryPolicy':{'numRetries':2}}";
    assertThat(seconds(topic.formatted(false), "")).hasSize(1);
    assertThat(seconds(topic.formatted(false), own)).hasSize(2);
    assertThat(seconds(topic.formatted(true), own)).hasSize(1);
  }

  @Test
  void anInvalidPolicyIsRejectedWithItsCause() {
    Map.of(
            "{'healthyRetryPolicy':{'numRetries':101}}",
                "numRetries must be an integer from 0 to 100",
            "{'healthyRetryPolicy':{'numRetries':100,'minDelayTarget':60}}", "3600 seconds",
            "{'healthyRetryPolicy':{'retries':1}}", "'retries' is not one of",
            "{'requestPolicy':{'headerContentType':'a/b\\r\\nc: d'}}", "media type")
        .forEach((policy, cause) ->
            assertThatThrownBy(() -> seconds("", policy)).hasMessageContaining(cause));
  }

  private static List<Long> seconds(String topic, String own) {
    return DeliveryPolicy.of(topic.replace('\'', '"'), own.replace('\'', '"'))
        .pacing()
        .retryDelays()
        .stream()
        .map(Duration::toSeconds)
        .toList();
  }
}
