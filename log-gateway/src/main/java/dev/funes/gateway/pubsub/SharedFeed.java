package dev.funes.gateway.pubsub;

import dev.funes.broker.BrokerError;
import dev.funes.concurrent.SharedCall;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.PatternTrie;
import dev.funes.gateway.transientqueue.PartitionFollower;
import dev.funes.record.LogRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows one topic for all of a node's subscribers, and reads it again for those that are behind.
 * Such a read skips what the subscriber's patterns cannot match, and also serves the waiting
 * subscribers with the same patterns. Confined to the thread of its log, except where a method says
 * otherwise.
 */
final class SharedFeed implements PartitionFollower.Reader {
  private static final int READS_MAX = 4;

  private final TopicLog log;
  private final SavedFilters savedFilters;
  private final SubscriberMeters meters;
  private final Consumer<SharedFeed> onEnded;
  private final SharedCall<Long> endOffset;
  private final PatternTrie<FeedSubscriber> trie = new PatternTrie<>();
  private final Map<FeedSubscriber, Set<List<String>>> patterns = new HashMap<>();
  private final WaitingSubscribers behind = new WaitingSubscribers();
  private final Map<FeedSubscriber, CompletableFuture<FeedPage>> reads = new HashMap<>();
  private final PartitionFollower follower;
  private volatile long position;
  private volatile long retainedEnd;
  private boolean ended;

  SharedFeed(
      TopicLog log,
      long start,
      SavedFilters savedFilters,
      SubscriberMeters meters,
      Consumer<SharedFeed> onEnded) {
    this.log = log;
    this.savedFilters = savedFilters;
    this.meters = meters;
    this.onEnded = onEnded;
    this.endOffset = new SharedCall<>(log::endOffset);
    this.position = start;
    this.retainedEnd = start;
    this.follower = log.follow(start, this);
  }

  void start() {
    follower.start();
  }

  long topicId() {
    return log.topic().topicId();
  }

  /** Every earlier record has been offered to the subscribers that are not behind. Any thread. */
  long position() {
    return position;
  }

  /** Returns an offset from which, up to the given one, no record is retained. Any thread. */
  long retainedEnd(long offset) {
    return position >= offset ? Math.min(offset, retainedEnd) : offset;
  }

  /** Any thread. */
  CompletableFuture<Long> endOffset() {
    return endOffset.call();
  }

  void add(FeedSubscriber subscriber, Collection<List<String>> added) {
    if (ended) {
      throw new GatewayException(
          GatewayException.Kind.UNAVAILABLE, "this node has stopped reading the topic");
    }
    patterns.computeIfAbsent(subscriber, _ -> HashSet.newHashSet(1)).addAll(added);
    added.forEach(pattern -> trie.add(pattern, subscriber));
    if (behind.contains(subscriber)) {
      catchUp(subscriber); // A read for its former patterns must not serve it.
    }
  }

  void remove(FeedSubscriber subscriber, List<String> pattern) {
    Set<List<String>> own = patterns.get(subscriber);
    if (own != null && own.remove(pattern)) {
      trie.remove(pattern, subscriber);
    }
  }

  boolean hasSubscriber(String routingKey) {
    List<FeedSubscriber> matched = new ArrayList<>();
    trie.match(PatternTrie.words(routingKey), matched::add);
    return !matched.isEmpty();
  }

  void leave(FeedSubscriber subscriber) {
    Set<List<String>> own = patterns.remove(subscriber);
    if (own != null) {
      own.forEach(pattern -> trie.remove(pattern, subscriber));
    }
    behind.remove(subscriber);
    if (patterns.isEmpty() && !ended) {
      end();
    }
  }

  /** Reads the page at the subscriber's position. */
  void catchUp(FeedSubscriber subscriber) {
    Set<List<String>> own = patterns.get(subscriber);
    if (own != null) {
      behind.add(subscriber, own);
      startReads();
    }
  }

  @Override
  public void read(List<LogRecord> records, long nextOffset) {
    FeedPage page = FeedPage.of(position, nextOffset, records);
    page.records().stream()
        .filter(TopicRecord::retain)
        .forEach(record -> retainedEnd = record.offset() + 1);
    match(page, _ -> true).forEach(FeedSubscriber::offer);
    position = nextOffset;
  }

  @Override
  public void lost(BrokerError error) {
    var cause = new GatewayException(GatewayException.Kind.UNAVAILABLE, error.message());
    end();
    List.copyOf(patterns.keySet()).forEach(subscriber -> subscriber.fail(cause));
  }

  private void end() {
    ended = true;
    follower.close();
    behind.clear();
    List.copyOf(reads.values()).forEach(read -> read.cancel(false));
    onEnded.accept(this);
  }

  private void startReads() {
    FeedSubscriber first;
    while (reads.size() < READS_MAX && (first = behind.firstExcept(reads.keySet())) != null) {
      if (first.catchUp(new FeedPage(position, position, List.of()), List.of())) {
        behind.remove(first);
      } else {
        startRead(first);
      }
    }
  }

  private void startRead(FeedSubscriber first) {
    Set<List<String>> own = behind.patternsOf(first);
    PageSelection selection =
        PageSelection.isWorthwhile(own)
            ? new PageSelection(own, first.resendOffsets(), this::position)
            : null;
    CompletableFuture<FeedPage> read =
        log.readWithSaved(
            first.unreadOffset(), selection, savedFilters, meters.skipped, first.isPersistent);
    reads.put(first, read);
    meters.rereads.increment();
    // A later task of this thread completes the read. The feed must not move on before the
    // subscriber can follow it.
    var _ =
        read.whenComplete((page, failure) -> {
          reads.remove(first);
          if (failure == null) {
            serve(page, selection);
          } else if (behind.remove(first)) {
            first.fail(GatewayException.from(failure));
          }
          startReads();
        });
  }

  private void serve(FeedPage page, @Nullable PageSelection selection) {
    if (selection == null) {
      Map<FeedSubscriber, List<TopicRecord>> matched = match(page, behind::contains);
      for (FeedSubscriber each : behind.all()) {
        if (each.catchUp(page, matched.getOrDefault(each, List.of()))) {
          behind.remove(each);
        }
      }
      return;
    }
    List<TopicRecord> matched = selection.matching(page);
    Set<Long> answered = selection.answeredOffsets(page);
    for (FeedSubscriber each : behind.with(selection.patterns())) {
      if (each.catchUpSelected(page, matched, answered)) {
        behind.remove(each);
      }
    }
  }

  private Map<FeedSubscriber, List<TopicRecord>> match(
      FeedPage page, Predicate<FeedSubscriber> wanted) {
    Map<FeedSubscriber, List<TopicRecord>> matched = new HashMap<>();
    for (TopicRecord record : page.records()) {
      Consumer<FeedSubscriber> add =
          subscriber -> {
            if (wanted.test(subscriber)) {
              List<TopicRecord> own = matched.computeIfAbsent(subscriber, _ -> new ArrayList<>(1));
              if (own.isEmpty() || own.getLast().offset() != record.offset()) {
                own.add(record);
              }
            }
          };
      record.keys().forEach(key -> trie.match(key.words(), add));
    }
    return matched;
  }
}
