package dev.funes.chaos.workload;

import dev.funes.client.ConsumedRecord;
import dev.funes.client.GroupOptions;
import dev.funes.client.Pipeline;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Subscription;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Copies the input with a {@link Pipeline} of the Funes client. At times its transform fails, which
 * aborts the transaction, and a new pipeline resumes at the committed offsets.
 */
final class NativeCopier extends KeyedClient {
  private static final int RECORDS_PER_FAILURE = 150;

  private static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final String group = KeyedTopics.copy(ClientKind.NATIVE);
  private volatile @Nullable Pipeline running;

  NativeCopier(KeyedRun run, int number) {
    super(run, "copier-native-" + number);
  }

  @Override
  void stop() {
    super.stop();
    Pipeline pipeline = running;
    if (pipeline != null) {
      pipeline.stop();
    }
  }

  @Override
  void session() {
    try (Pipeline pipeline =
        Pipeline.builder(run.nativeConfig().build(), group, "chaos-" + name())
            .groupOptions(GroupOptions.builder().sessionTimeout(MemberClient.SESSION).build())
            .commitInterval(Duration.ofMillis(300))
            .transactionTimeout(KeyedRun.TRANSACTION_TIMEOUT)
            .open()) {
      running = pipeline;
      if (!isStopped()) {
        pipeline.run(Subscription.to(KeyedTopics.INPUT), this::copy);
      }
    } catch (Crash _) {
      // The next session takes over.
    }
  }

  private List<ProducerRecord> copy(ConsumedRecord input) {
    // The rate is per record, so a pipeline that works off a backlog would never commit.
    boolean isCurrent = System.currentTimeMillis() - input.record().timestampMillis() < 1_000;
    if (isCurrent && random.nextInt(RECORDS_PER_FAILURE) == 0) {
      throw new Crash();
    }
    KeyedRecord record = KeyedRecord.of(input.record());
    return List.of(record.toNative(run.copyOf(group, record)));
  }
}
