package dev.funes.client;

import java.util.List;

/** A record that a {@link TraceQuery} selects, and its copies. Immutable. */
public final class MessageTrace {
  private final dev.funes.proto.v1.MessageTrace message;

  MessageTrace(dev.funes.proto.v1.MessageTrace message) {
    this.message = message;
  }

  /** Returns the selected record. */
  public TracedRecord record() {
    return new TracedRecord(message.getRecord());
  }

  /** Returns the copies that exchanges and dead-letter policies have made, at most 100. */
  public List<TracedRecord> copies() {
    return message.getCopiesList().stream().map(TracedRecord::new).toList();
  }

  /** Returns where the answer is incomplete or uncertain, for people. */
  public List<String> notes() {
    return List.copyOf(message.getNotesList());
  }

  @Override
  public String toString() {
    return "MessageTrace[record=%s, copies=%s, notes=%s]".formatted(record(), copies(), notes());
  }
}
