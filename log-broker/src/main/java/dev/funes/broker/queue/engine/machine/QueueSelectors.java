package dev.funes.broker.queue.engine.machine;

import dev.funes.broker.SelectorLanguage;
import dev.funes.broker.queue.engine.partition.ActiveSelector;
import dev.funes.broker.queue.engine.step.QueueStep;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * The selectors that a queue's consumers have used lately, with the progress of their searches. Not
 * thread-safe.
 */
public final class QueueSelectors {
  /** After this long without a selector, the queue frees the memory of its searches. */
  static final long IDLE_MILLIS = 60_000;

  private static final int SELECTORS_MAX = 2_048;
  private static final int CHARACTERS_MAX = 256 << 10;

  private final Supplier<SelectorLanguage> language;
  private final SequencedMap<String, ActiveSelector> recent = new LinkedHashMap<>();
  private int characters;
  private boolean wasWaiting;
  private long usedMillis;

  QueueSelectors(Supplier<SelectorLanguage> language) {
    this.language = language;
  }

  public boolean isActive() {
    return !recent.isEmpty();
  }

  /** Throws a {@link BrokerException} if the selector is invalid. */
  ActiveSelector use(QueueStep step, String text) {
    ActiveSelector selector = recent.get(text);
    if (selector == null) {
      selector = new ActiveSelector(language.get(), text);
      characters += text.length();
    }
    recent.putLast(text, selector);
    while (recent.size() > SELECTORS_MAX || characters > CHARACTERS_MAX) {
      characters -= recent.pollFirstEntry().getKey().length();
    }
    usedMillis = step.elapsedMillis();
    return selector;
  }

  void endStep(QueueStateMachine machine, QueueStep step) {
    if (!isActive()) {
      return;
    }
    boolean isWaiting = machine.waiters().calls().stream().anyMatch(LeaseCall::isSelective);
    usedMillis = isWaiting || wasWaiting ? step.elapsedMillis() : usedMillis;
    wasWaiting = isWaiting;
    long leftMillis = usedMillis + IDLE_MILLIS - step.elapsedMillis();
    if (leftMillis > 0) {
      step.wakeIn(leftMillis);
    } else {
      recent.clear();
      characters = 0;
      machine.partitions().forEach(state -> state.cursor().endSelection());
    }
  }
}
