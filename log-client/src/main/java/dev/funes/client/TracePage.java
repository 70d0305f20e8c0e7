package dev.funes.client;

import dev.funes.proto.v1.TraceMessagesResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of about one second of a search. Immutable. */
public final class TracePage {
  private final TraceQuery query;
  private final TraceMessagesResponse message;

  TracePage(TraceQuery query, TraceMessagesResponse message) {
    this.query = query;
    this.message = message;
  }

  /** Returns the matches. A page can be empty even if a later one is not. */
  public List<MessageTrace> matches() {
    return message.getMatchesList().stream().map(MessageTrace::new).toList();
  }

  /** Returns how many records of the topic were searched for this page. */
  public long scannedRecords() {
    return message.getScannedRecords();
  }

  /** Returns the uncompressed size of those records. */
  public long scannedBytes() {
    return message.getScannedBytes();
  }

  /** Returns an upper bound on the records that are left to search. */
  public long remainingOffsets() {
    return message.getRemainingOffsets();
  }

  /** Returns what could not be searched, for people. */
  public List<String> notes() {
    return List.copyOf(message.getNotesList());
  }

  /** Returns the query that continues the search, or null once it is complete. */
  public @Nullable TraceQuery next() {
    return message.getCursor().isEmpty()
        ? null
        : new TraceQuery(query.request.toBuilder().setCursor(message.getCursor()));
  }

  @Override
  public String toString() {
    return "TracePage[matches=%s, remainingOffsets=%s]".formatted(matches(), remainingOffsets());
  }
}
