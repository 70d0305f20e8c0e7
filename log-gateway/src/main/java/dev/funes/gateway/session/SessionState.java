package dev.funes.gateway.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.SessionKeys;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.SessionSpec;
import dev.funes.gateway.pubsub.FeedSubscriber;
import dev.funes.proto.v1.StoredProgress;
import dev.funes.proto.v1.StoredSubscriptions;
import dev.funes.proto.v1.TableRow;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Converts a connected session to and from its rows, and knows when they are outdated. Thread-safe.
 */
final class SessionState {
  /** How often a position that only skips records is stored, in calls of {@link #isDue}. */
  private static final int IDLE_TICKS = 30;

  private static final int NOTE_BYTES_MAX = 512;

  private final GatewayCaller caller;
  private final String name;
  private final FeedSubscriber subscriber;
  private final SessionPublisher publisher;
  private final AtomicBoolean subscriptionsChanged = new AtomicBoolean();
  private volatile Set<String> notes = Set.of();
  private volatile long savedChanges;
  private volatile long savedPosition;
  private int ticks = ThreadLocalRandom.current().nextInt(IDLE_TICKS);

  SessionState(
      GatewayCaller caller,
      String clientId,
      FeedSubscriber subscriber,
      SessionPublisher publisher) {
    this.caller = caller;
    this.name = SessionKeys.name(caller.virtualHost(), clientId);
    this.subscriber = subscriber;
    this.publisher = publisher;
  }

  CompletableFuture<Void> restore(SessionRows.Stored stored) {
    notes = Set.copyOf(stored.subscriptions().getNotesList());
    publisher.restore(stored.progress().getUnreleasedList());
    savedPosition = stored.progress().getPosition();
    // The start offsets change if the topic was replaced, and must be stored with the position.
    subscriptionsChanged();
    return subscriber.restore(stored.subscriptions().getEntriesList(), stored.progress());
  }

  Set<String> notes() {
    return notes;
  }

  void setNotes(Set<String> replacing) {
    GatewayLimits.require(
        "the queue subscriptions of a session", replacing.size(), SessionSpec.SUBSCRIPTIONS_MAX);
    for (String note : replacing) {
      GatewayLimits.require(
          "the bytes of a queue subscription", note.getBytes(UTF_8).length, NOTE_BYTES_MAX);
    }
    notes = Set.copyOf(replacing);
  }

  /** Makes the next rows include the subscriptions and notes. */
  void subscriptionsChanged() {
    subscriptionsChanged.set(true);
  }

  /** True if the rows should be stored. One thread calls it every second. */
  boolean isDue() {
    return changes() != savedChanges
        || (++ticks % IDLE_TICKS == 0 && subscriber.store(null).getPosition() != savedPosition);
  }

  /** Returns the rows to store, which then count as stored. */
  List<TableRow> rows() {
    savedChanges = changes();
    StoredSubscriptions.Builder subscriptions =
        subscriptionsChanged.getAndSet(false)
            ? StoredSubscriptions.newBuilder().addAllNotes(notes)
            : null;
    if (subscriptions != null && !caller.context().principal().isUnrestricted()) {
      subscriptions.setReader(caller.author());
    }
    StoredProgress progress =
        subscriber.store(subscriptions).addAllUnreleased(publisher.unreleased()).build();
    savedPosition = progress.getPosition();
    TableRow row = SessionRows.progress(name, progress);
    return subscriptions == null
        ? List.of(row)
        : List.of(row, SessionRows.subscriptions(name, subscriptions.build()));
  }

  private long changes() {
    return subscriber.changes() + publisher.changes();
  }
}
