package dev.funes.gateway.consume;

import dev.funes.concurrent.Futures;
import dev.funes.gateway.Disposition;
import dev.funes.gateway.ReceivedMessage;
import dev.funes.proto.v1.Settlement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** The settlements of an atomic commit. Thread-safe. */
public final class CommitSettlements {
  private static final int REQUEST_SETTLEMENTS_MAX = 10_000;

  private record Entry(UnsettledDelivery message, Disposition disposition) {}

  /** Those that remove a message from a stored queue. */
  private final List<Entry> staged = new ArrayList<>();

  /** These follow the decision. A crash before them also requeues, or ends the transient queue. */
  private final List<Entry> later = new ArrayList<>();

  public synchronized void add(List<ReceivedMessage> messages, Disposition disposition) {
    for (ReceivedMessage each : messages) {
      if (each instanceof UnsettledDelivery message) {
        (disposition.removes() && message.handle().stored().isPresent() ? staged : later)
            .add(new Entry(message, disposition));
      }
    }
  }

  /** The number of settlements that must be part of the transaction. */
  public synchronized int count() {
    return staged.size();
  }

  public synchronized boolean isSingleAck() {
    return staged.size() == 1 && staged.getFirst().disposition != Disposition.REJECT;
  }

  /** Sends the single acknowledgement without a transaction. */
  public synchronized CompletableFuture<Void> acknowledgePlainly() {
    return staged.removeFirst().message.settle(Disposition.COMMIT);
  }

  /** Authorizes the settlements, and passes those of each queue to the transaction. */
  public synchronized CompletableFuture<Void> stage(
      BiFunction<String, List<Settlement>, CompletableFuture<Void>> transaction) {
    List<CompletableFuture<Void>> results = new ArrayList<>();
    staged.stream()
        .collect(Collectors.groupingBy(each -> each.message.handle()))
        .forEach((queue, entries) -> {
          String name = queue.stored().orElseThrow().queue().getName();
          CompletableFuture<Void> last = queue.requireRead();
          for (List<Settlement> some :
              entries.stream()
                  .map(each -> each.message.settlement(each.disposition))
                  .gather(Gatherers.windowFixed(REQUEST_SETTLEMENTS_MAX))
                  .toList()) {
            last = last.thenCompose(_ -> transaction.apply(name, some));
          }
          results.add(last);
        });
    return Futures.all(results);
  }

  /** Never fails. */
  public synchronized CompletableFuture<Void> committed() {
    staged.forEach(each -> each.message.release());
    return Futures.allEnded(
        later.stream().map(each -> each.message.settle(each.disposition)).toList());
  }

  /** Requeues the messages, except those that the transaction has staged. Never fails. */
  public synchronized CompletableFuture<Void> failed() {
    return Futures.allEnded(
        Stream.concat(staged.stream(), later.stream())
            .map(each -> each.message.settle(Disposition.FAIL))
            .toList());
  }
}
