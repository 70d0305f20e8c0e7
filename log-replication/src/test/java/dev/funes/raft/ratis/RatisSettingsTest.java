package dev.funes.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.raft.RaftSettings;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.retry.RetryPolicy;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RatisSettingsTest {

  @TempDir private Path directory;

  /** By default Ratis retries every 2.5 to 7.5 s, and eventually without any delay. */
  @ParameterizedTest
  @ValueSource(ints = {11, 31, 1_031, 10_000_000})
  void anUnreachableNodeIsRetriedTwiceASecondIndefinitely(int attempts) {
    RetryPolicy policy = RetryPolicy.parse(Log.Appender.retryPolicy(properties()), "retry");

    assertThat(
            policy
                .handleAttemptFailure(() -> attempts)
                .getSleepTime()
                .toLong(TimeUnit.MILLISECONDS))
        .isBetween(250L, 750L);
  }

  /** The first retry is immediate, because a broken connection may recover at once. */
  @Test
  void theFirstRetryIsImmediate() {
    RetryPolicy policy = RetryPolicy.parse(Log.Appender.retryPolicy(properties()), "retry");

    assertThat(policy.handleAttemptFailure(() -> 1).getSleepTime().toLong(TimeUnit.MILLISECONDS))
        .isLessThan(10);
  }

  private RaftProperties properties() {
    return RatisSettings.properties(
        RaftSettings.in(directory),
        new NodeEndpoint(new NodeId(1), "127.0.0.1", 7_001, 7_002),
        true);
  }
}
