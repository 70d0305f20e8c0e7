package dev.funes.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** What a queue knows about one record of its topic. Immutable. */
public final class QueueRecordState {
  /** The states of a record. Later releases may add some. */
  public enum State {
    /** It waits for a consumer. */
    WAITING,
    /** It is not delivered before {@link QueueRecordState#until}. */
    DELAYED,
    /** A consumer has it. */
    LEASED,
    /** It was acknowledged or dropped. */
    DONE,
    /** It is a dead letter that the queue still has. */
    DEAD,
    /** It is a dead letter that was found in the queue's target. */
    FORWARDED,
    /** Its time to live has ended, but the queue has not removed it yet. */
    EXPIRED,
    /** The queue does not select it, for example because of its filter. */
    SKIPPED,
    /** The leader did not respond, or this client does not know the state. */
    UNKNOWN
  }

  private final dev.funes.proto.v1.QueueRecordState message;

  QueueRecordState(dev.funes.proto.v1.QueueRecordState message) {
    this.message = message;
  }

  /** Returns the name of the queue. */
  public String queue() {
    return message.getQueue();
  }

  /** Returns where the record is. */
  public State state() {
    return switch (message.getState()) {
      case WAITING -> State.WAITING;
      case DELAYED -> State.DELAYED;
      case LEASED -> State.LEASED;
      case DONE -> State.DONE;
      case DEAD -> State.DEAD;
      case FORWARDED -> State.FORWARDED;
      case EXPIRED -> State.EXPIRED;
      case SKIPPED -> State.SKIPPED;
      default -> State.UNKNOWN;
    };
  }

  /** Returns how often the record was delivered, or null once it has left the queue. */
  public @Nullable Integer deliveryCount() {
    return message.hasDeliveryCount() ? message.getDeliveryCount() : null;
  }

  /** Returns when the delay or the lease ends, or null without either. */
  public @Nullable Instant until() {
    return message.hasUntilMillis() ? Instant.ofEpochMilli(message.getUntilMillis()) : null;
  }

  /** Returns the consumer that has the lease. It is empty after a single request, as in SQS. */
  public String holder() {
    return message.getHolder();
  }

  /** Returns why the record is a dead letter, or null if it is none. */
  public @Nullable DeadLetterReason reason() {
    return message.getReasonValue() == 0 ? null : DeadLetterReason.of(message.getReason());
  }

  /** Returns the text that was given to {@link QueueRecord#reject}, or an empty string. */
  public String detail() {
    return message.getDetail();
  }

  /** Returns when the record became a dead letter, or null if it is none. */
  public @Nullable Instant deadSince() {
    return message.hasDeadMillis() ? Instant.ofEpochMilli(message.getDeadMillis()) : null;
  }

  /** Returns more about the state, for people, or an empty string. The wording may change. */
  public String explanation() {
    return message.getExplanation();
  }

  @Override
  public String toString() {
    return "QueueRecordState[queue=%s, state=%s]".formatted(queue(), state());
  }
}
