package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.KeyedOp;
import dev.funes.chaos.history.MessageOp;
import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.QueueOp;
import dev.funes.chaos.history.StoreOp;
import dev.funes.chaos.history.WorkloadEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** The acknowledgements that the writers of the extra workloads got. They write all the time. */
final class ExtraWriters {
  private ExtraWriters() {}

  /**
   * For each writer: the start of the load, the time of each acknowledgement, and the end of the
   * load.
   */
  static Map<String, List<Long>> progress(History history) {
    Map<String, List<Long>> writers = new TreeMap<>();
    Function<String, List<Long>> writer =
        name -> writers.computeIfAbsent(name, _ -> new ArrayList<>());
    Map<Long, List<Long>> keyed = new HashMap<>();
    Map<Long, List<Long>> queued = new HashMap<>();
    for (WorkloadEvent event : history.all(WorkloadEvent.class)) {
      List<Long> acknowledged = null;
      switch (event) {
        case KeyedOp.Send send when send.writer() != null ->
            keyed.put(send.id(), writer.apply(send.writer()));
        case QueueOp.Send send ->
            queued.put(send.id(), writer.apply("the writer of " + send.queue().queueName()));
        case KeyedOp.Ack ack -> acknowledged = keyed.get(ack.id());
        case QueueOp.Confirmed ack -> acknowledged = queued.get(ack.id());
        case MessageOp.Accepted ack ->
            acknowledged = writer.apply("the writer of " + ack.destination().address());
        case StoreOp.Appended _ ->
            acknowledged = writer.apply("the writer of " + StoreOp.TIERED_TOPIC);
        default -> {}
      }
      if (acknowledged != null) {
        acknowledged.add(event.nanos());
      }
    }
    long from = mark(history, "load");
    long to = mark(history, "unload");
    if (to == Op.NEVER) {
      return Map.of();
    }
    for (List<Long> times : writers.values()) {
      times.removeIf(nanos -> nanos < from || nanos > to);
      times.addFirst(from);
      times.add(to);
    }
    return Collections.unmodifiableMap(writers);
  }

  private static long mark(History history, String name) {
    return history.all(Op.Mark.class).stream()
        .filter(mark -> mark.name().equals(name))
        .mapToLong(Op.Mark::invokedNanos)
        .findFirst()
        .orElse(Op.NEVER);
  }
}
