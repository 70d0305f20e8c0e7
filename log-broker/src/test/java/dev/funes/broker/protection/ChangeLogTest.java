package dev.funes.broker.protection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.QueueAttributes;
import dev.funes.broker.queue.catalog.QueueRules;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfigs;
import dev.funes.proto.v1.DeadLetterPolicy;
import dev.funes.proto.v1.Queue;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
  @Test
  void showsTheOldAndNewValueOfEachChangedConfig() {
    Map<String, String> configs = Map.of("cleanup.policy", "compact", "flush.ms", "5");
    Topic before = new Topic("orders", 1, 1, TopicConfigs.DEFAULT_SETTINGS, configs);

    assertThat(ChangeLog.differences(before, Map.of("retention.ms", "604", "flush.ms", "5")))
        .isEqualTo(
            "cleanup.policy compact -> delete (default), retention.ms 604800000 (default) -> 604");
    assertThat(ChangeLog.differences(before, configs)).isEmpty();
  }

  @Test
  void showsTheChangedSettingsOfAQueueButNotItsAttributes() {
    Queue before = Queue.newBuilder().setSettings(QueueRules.DEFAULTS).build();
    Queue.Builder after = before.toBuilder().putAttributes("team", "billing");
    assertThat(ChangeLog.differences(before, after.build())).isEmpty();

    after.getSettingsBuilder().setTtlMillis(5);
    after.getSettingsBuilder().getDeadLettersBuilder().setAction(DeadLetterPolicy.Action.DISCARD);

    assertThat(ChangeLog.differences(before, after.build()))
        .isEqualTo("dead_letters {action: KEEP} -> {action: DISCARD}, ttl_millis -1 -> 5");
  }

  @Test
  void namesAQueueAsItsClientsDo() {
    Queue.Builder queue = Queue.newBuilder().setName("jobs-1f");
    assertThat(ChangeLog.title(queue.build())).isEqualTo("jobs-1f");

    queue.putAttributes(QueueAttributes.DECLARED_NAME, "jobs/eu");
    queue.putAttributes(QueueAttributes.VIRTUAL_HOST, "shop");

    assertThat(ChangeLog.title(queue.build())).isEqualTo("jobs-1f (jobs/eu in virtual host shop)");
  }
}
