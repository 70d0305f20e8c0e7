package dev.funes.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Shows without a node that the model's checks can fail, and that sequences can be replayed. */
class ModelChecksTest {
  private final QueueModel queue =
      new QueueModel(QueueKind.ORDERED, false, new TopicRules(1, false, false, false, "", false));

  private Copy publish(int id, String key) {
    return queue.add(
        new Message(id, key, Message.Body.PLAIN, Message.Time.NOW, false, 0), Copy.Route.DIRECT);
  }

  @Test
  void aPrintedSequenceParsesToTheStepsOfItsSeed() {
    String text =
        Sequence.random(7).steps().stream()
            .map(step -> step + "  # [1]\n")
            .collect(Collectors.joining());
    assertThat(Sequence.parse("file", text).steps()).isEqualTo(Sequence.random(7).steps());
  }

  @Test
  void aCountDoesNotExcuseADropThatWasNotConfigured() {
    publish(1, "a");
    assertThatThrownBy(() -> queue.checkAccounts(Set.of(), 0, Map.of("removed", 1L)))
        .hasMessageContaining("lost");
  }

  @Test
  void eachDroppedMessageNeedsItsOwnCount() {
    publish(1, "a");
    queue.allowDrop("removed", _ -> true);
    publish(2, "a");
    queue.purge();
    queue.checkAccounts(Set.of(), 0, Map.of("removed", 1L, "purged", 1L));
    assertThatThrownBy(() -> queue.checkAccounts(Set.of(), 0, Map.of("purged", 1L)))
        .hasMessageContaining("counts only");
    assertThatThrownBy(() -> queue.checkAccounts(Set.of(), 0, Map.of("removed", 2L)))
        .hasMessageContaining("counts only");
  }

  @Test
  void onlyAnotherKeyMayOvertakeALeasedMessage() {
    publish(1, "a");
    publish(2, "a");
    publish(3, "b");
    queue.deliver(1);
    queue.deliver(3);
    assertThatThrownBy(() -> queue.deliver(2)).hasMessageContaining("overtook");
  }

  @Test
  void anAcknowledgedOrAbortedMessageMustNotArrive() {
    publish(1, null).state = Copy.State.ACKED;
    publish(2, null).state = Copy.State.ABORTED;
    assertThatThrownBy(() -> queue.deliver(1)).hasMessageContaining("ACKED");
    assertThatThrownBy(() -> queue.deliver(2)).hasMessageContaining("ABORTED");
  }

  @Test
  void onlyAHigherPriorityMayOvertake() {
    var ranked = new QueueModel(QueueKind.RANKED, false, queue.rules());
    int id = 0;
    for (int priority : new int[] {0, QueueKind.PRIORITY_MAX, 9}) {
      ranked.add(
          new Message(++id, "a", Message.Body.PLAIN, Message.Time.NOW, false, priority),
          Copy.Route.DIRECT);
    }

    assertThatThrownBy(() -> ranked.deliver(1)).hasMessageContaining("higher priority");
    assertThatThrownBy(() -> ranked.deliver(3)).hasMessageContaining("of its key");
    assertThat(ranked.deliver(2)).isTrue();
  }
}
