package dev.funes.chaos.check;

import dev.funes.chaos.history.History;
import dev.funes.chaos.history.MessageOp.Destination;
import dev.funes.chaos.history.MessageOp.KeptOffline;
import dev.funes.chaos.history.MessageOp.ReceivedOffline;
import dev.funes.chaos.history.MessageOp.Resumed;
import java.util.List;

/** C24: a persistent session survives, and gets every acknowledged message in order. */
final class MqttDelivery implements Check {
  @Override
  public String name() {
    return "C24";
  }

  @Override
  public String title() {
    return "an MQTT session gets every message, and once with QoS 2";
  }

  @Override
  public boolean appliesTo(History history) {
    return MessageFacts.has(history, Destination.MQTT_QOS_1);
  }

  @Override
  public Verdict run(History history) {
    Verdict.Builder verdict = new Verdict.Builder(this);
    MessageFacts once = new MessageFacts(history, Destination.MQTT_QOS_2);
    for (MessageFacts facts : List.of(new MessageFacts(history, Destination.MQTT_QOS_1), once)) {
      facts.checkDelivered(verdict);
      facts.checkOrder(verdict);
    }
    once.deliveries.forEach((id, all) -> {
      if (all.size() > 1) {
        once.red(id, "arrived %d times".formatted(all.size()), verdict);
      }
    });
    for (Resumed resumed : history.all(Resumed.class)) {
      verdict.count("sessions resumed", 1);
      if (!resumed.sessionPresent()) {
        verdict.red(resumed.nanos(), resumed.client() + " lost its session");
      }
    }
    checkOfflineSessions(history, verdict);
    return verdict.done("sessions resumed");
  }

  private static void checkOfflineSessions(History history, Verdict.Builder verdict) {
    List<String> served =
        history.all(ReceivedOffline.class).stream().map(ReceivedOffline::client).toList();
    for (KeptOffline kept : history.all(KeptOffline.class)) {
      verdict.count("offline sessions", 1);
      if (!served.contains(kept.client())) {
        verdict.red(
            kept.nanos(),
            kept.client() + " did not get the message that was sent while it was offline");
      }
    }
  }
}
