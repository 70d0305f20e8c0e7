package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.MessageOp;
import dev.funes.chaos.history.MessageOp.Accepted;
import dev.funes.chaos.history.MessageOp.Destination;
import dev.funes.chaos.history.MessageOp.Opened;
import dev.funes.chaos.history.MessageOp.Received;
import dev.funes.chaos.history.MessageOp.Sent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The messages of one MQTT topic or SQS queue, and the rules that both protocols share. */
final class MessageFacts {
  /** The deliveries of each message, in the order of their first delivery. */
  final Map<Long, List<Received>> deliveries = new LinkedHashMap<>();

  final Set<Long> accepted = new TreeSet<>();

  private final Destination destination;
  private final Map<Long, Sent> sent = new HashMap<>();

  MessageFacts(History history, Destination destination) {
    this.destination = destination;
    for (MessageOp op : history.all(MessageOp.class)) {
      switch (op) {
        case Sent each when each.destination() == destination -> sent.put(each.id(), each);
        case Accepted each when each.destination() == destination -> accepted.add(each.id());
        case Received each when each.destination() == destination ->
            deliveries.computeIfAbsent(each.id(), _ -> new ArrayList<>()).add(each);
        default -> {}
      }
    }
  }

  static boolean has(History history, Destination destination) {
    return history.all(Opened.class).stream().anyMatch(each -> each.destination() == destination);
  }

  /** Every accepted message arrives, and nothing arrives that was not sent. */
  void checkDelivered(Verdict.Builder verdict) {
    String count = "messages accepted for " + destination.address();
    verdict.count(count, accepted.size()).require(count);
    for (long id : accepted) {
      if (!deliveries.containsKey(id)) {
        red(id, "was accepted, but never delivered", verdict);
      }
    }
    deliveries.forEach((id, all) -> {
      verdict.count("deliveries", all.size()).count("redeliveries", all.size() - 1L);
      if (!sent.containsKey(id)) {
        red(id, "is corrupt or was never sent", verdict);
      }
    });
  }

  /** The accepted messages of a group first arrive in the order in which they were sent. */
  void checkOrder(Verdict.Builder verdict) {
    Map<Integer, Long> highest = new HashMap<>();
    for (long id : deliveries.keySet()) {
      Sent message = sent.get(id);
      if (message != null
          && accepted.contains(id)
          && highest.merge(message.group(), id, Math::max) > id) {
        red(id, "was overtaken by message " + highest.get(message.group()), verdict);
      }
    }
  }

  void red(long id, String problem, Verdict.Builder verdict) {
    Sent message = sent.get(id);
    verdict.red(
        message == null ? Verdict.Finding.NO_TIME : message.nanos(),
        "message %d of %s %s".formatted(id, destination.address(), problem));
  }
}
