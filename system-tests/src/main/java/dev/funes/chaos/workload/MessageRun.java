package dev.funes.chaos.workload;

import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.MessageOp;
import dev.funes.chaos.history.MessageOp.Accepted;
import dev.funes.chaos.history.MessageOp.Destination;
import dev.funes.chaos.history.MessageOp.Sent;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The shared state of the clients of one MQTT topic or SQS queue. Thread-safe. */
final class MessageRun {
  final WorkloadContext shared;
  final Destination destination;
  final EventLog<MessageOp> log;

  private final AtomicLong ids;
  private final Set<Long> accepted = ConcurrentHashMap.newKeySet();
  private final Set<Long> consumed = ConcurrentHashMap.newKeySet();

  MessageRun(
      WorkloadContext shared, Destination destination, EventLog<MessageOp> log, AtomicLong ids) {
    this.shared = shared;
    this.destination = destination;
    this.log = log;
    this.ids = ids;
  }

  long now() {
    return shared.clock.nanos();
  }

  String clientName(String role) {
    return destination.name().toLowerCase(Locale.ROOT).replace('_', '-') + "-" + role;
  }

  /** Makes a message, and records that it is about to be sent. */
  Sent next(int group) {
    Sent sent = new Sent(now(), destination, ids.incrementAndGet(), group);
    log.add(sent);
    return sent;
  }

  void accepted(long id) {
    log.add(new Accepted(now(), destination, id));
    accepted.add(id);
  }

  void consumed(long id) {
    consumed.add(id);
  }

  boolean hasStarted() {
    return !accepted.isEmpty() && !consumed.isEmpty();
  }

  boolean isDrained() {
    return consumed.containsAll(accepted);
  }
}
