package dev.funes.http.web;

import org.jspecify.annotations.Nullable;

/** The sending side of a stream of server-sent events. The transport sends the keep-alives. */
public interface EventStream {
  /**
   * Sends a value as JSON. Blocks while the client has not read earlier events.
   *
   * @param id what a client sends as {@code Last-Event-ID} when it reconnects; null to keep the
   *     last
   * @return false if the stream has ended
   */
  boolean send(String event, @Nullable String id, Object data);

  /** Runs the action once, on any thread, when the client has left or the node is stopping. */
  void whenClosed(Runnable action);
}
