package dev.funes.client;

import dev.funes.proto.v1.ListDeadLettersResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One page of the dead letters of a queue. Immutable. */
public final class DeadLetterPage {
  private final ListDeadLettersResponse message;

  DeadLetterPage(ListDeadLettersResponse message) {
    this.message = message;
  }

  /** Returns the dead letters, sorted by partition and offset. */
  public List<DeadLetter> deadLetters() {
    return message.getDeadLettersList().stream().map(DeadLetter::new).toList();
  }

  /** Returns where the next page starts, or null after the last page. */
  public @Nullable QueuePosition next() {
    return message.hasNext() ? QueuePosition.of(message.getNext()) : null;
  }

  @Override
  public String toString() {
    return "DeadLetterPage[deadLetters=%s, next=%s]".formatted(deadLetters(), next());
  }
}
