package dev.funes.broker.queue.engine;

import dev.funes.broker.queue.engine.machine.LeaseCall;
import dev.funes.broker.queue.engine.machine.QueueCall;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The calls that have arrived since a queue's last step began. Thread-safe. */
final class QueueInbox {
  private List<QueueCall<?>> calls = new ArrayList<>();
  private boolean hasLeaseCall;
  private boolean allOrdered = true;

  /** Returns false if it already holds this many calls. */
  synchronized boolean add(QueueCall<?> call, int callsMax) {
    if (calls.size() >= callsMax) {
      return false;
    }
    hasLeaseCall |= call instanceof LeaseCall;
    allOrdered &= call.phase() == QueueCall.Phase.ORDERED;
    return calls.add(call);
  }

  synchronized boolean hasLeaseCall() {
    return hasLeaseCall;
  }

  synchronized List<QueueCall<?>> take() {
    List<QueueCall<?>> taken = calls;
    calls = new ArrayList<>();
    hasLeaseCall = false;
    allOrdered = true;
    return taken;
  }

  /** Takes the calls if they are few and only lease, settle or renew. Otherwise returns null. */
  synchronized @Nullable List<QueueCall<?>> takeIfShort(int callsMax) {
    return allOrdered && calls.size() <= callsMax ? take() : null;
  }
}
