package dev.funes.aws.sqs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkPlugin;

/** Many clients with large messages wait for memory, and none is closed for it. */
@Tag("slow")
class SqsIsolationTest {
  private static final int CLIENTS = 100;

  @RegisterExtension static final SharedNode node = new SharedNode();

  private final Sqs sqs = node.sqs();

  @Test
  void allOfManyConcurrentSendersAndReceiversAreServed() throws Exception {
    String url = sqs.queue();
    String body = "0123456789".repeat(100_000);

    SdkPlugin noRetries =
        config ->
            config.overrideConfiguration(each -> each.retryStrategy(AwsRetryStrategy.doNotRetry()));
    inParallel(() ->
        sqs.client()
            .sendMessage(r ->
                r.queueUrl(url)
                    .messageBody(body)
                    .overrideConfiguration(each -> each.addPlugin(noRetries))));
    assertThat(sqs.counts(url)).containsExactly(CLIENTS, 0, 0);

    inParallel(() -> assertThat(sqs.receive(url).body().equals(body)).isTrue());
    assertThat(sqs.counts(url)).containsExactly(0, CLIENTS, 0);
    sqs.client().deleteQueue(r -> r.queueUrl(url));
  }

  private static void inParallel(Runnable action) throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var result :
          threads.invokeAll(Collections.nCopies(CLIENTS, Executors.callable(action)))) {
        result.get();
      }
    }
  }
}
