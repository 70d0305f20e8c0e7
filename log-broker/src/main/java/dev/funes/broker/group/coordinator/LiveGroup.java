package dev.funes.broker.group.coordinator;

import dev.funes.broker.group.coordinator.GroupEvent.LeaveReason;
import dev.funes.broker.group.coordinator.GroupProblem.Kind;
import dev.funes.cluster.PartitionId;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.group.Member;
import dev.funes.group.StoredGroup;
import dev.funes.replication.command.Outcome;
import dev.funes.state.HistoryEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group on its coordinator: its committed record, its sessions and its pending events.
 * Only the coordinator's thread uses it.
 *
 * <p>One update is in flight at a time, and the events that arrive meanwhile are batched into the
 * next. Members are notified of a change only after it is committed.
 */
final class LiveGroup {
  private record Queued(
      GroupEvent event, Consumer<EventResult> then, Consumer<GroupProblem> failed) {
    boolean enters() {
      return event instanceof GroupEvent.Enter;
    }
  }

  private final String name;
  private final GroupStore store;
  private final CoordinatorContext coordinator;
  private final CoordinatorSessions sessions;
  private final PollingMembers polling;
  private final ClassicBridge classic;
  private final OperatorRequests operator;
  private final ArrayDeque<Queued> queue = new ArrayDeque<>();
  private final List<CompletableFuture<Void>> deletions = new ArrayList<>();

  private GroupRecord record;
  private Map<PartitionId, String> target = Map.of();
  private boolean inFlight;
  private boolean advancing;
  private boolean closed;

  LiveGroup(String name, GroupRecord record, GroupStore store, CoordinatorContext coordinator) {
    this.name = name;
    this.record = record;
    this.store = store;
    this.coordinator = coordinator;
    this.sessions =
        new CoordinatorSessions(
            name, record, store, coordinator::elapsedMillis, () -> coordinator.subscriptions(name));
    this.polling = new PollingMembers(this, sessions, coordinator);
    this.classic = new ClassicBridge(this, sessions, coordinator);
    this.operator = new OperatorRequests(this, sessions, coordinator);
  }

  String name() {
    return name;
  }

  GroupRecord record() {
    return record;
  }

  Map<PartitionId, String> target() {
    return target;
  }

  PollingMembers polling() {
    return polling;
  }

  OperatorRequests operator() {
    return operator;
  }

  ClassicBridge classic() {
    return classic;
  }

  @Nullable Member withInstanceId(String instanceId) {
    return record.members().stream()
        .filter(member -> !instanceId.isEmpty() && member.instanceId().equals(instanceId))
        .findFirst()
        .orElse(null);
  }

  GroupSnapshot snapshot() {
    Set<PartitionId> subscribed = new HashSet<>(target.keySet());
    record.members().forEach(member -> subscribed.addAll(member.held().keySet()));
    Set<String> connected = new HashSet<>(sessions.connected());
    connected.addAll(polling.connected());
    record.members().stream().filter(Member::isClassic).map(Member::id).forEach(connected::add);
    return new GroupSnapshot(record, connected, subscribed, target);
  }

  void join(ValidatedJoin joining, MemberSink sink) {
    boolean returning = !joining.memberId().isEmpty();
    String id = returning ? joining.memberId() : coordinator.newMemberId(joining.clientId());
    Member member = joining.member(id, coordinator.nowMillis());
    submit(
        new GroupEvent.Join(member, returning),
        result -> joined(joining, sink, result),
        sink::ended);
  }

  private void joined(ValidatedJoin joining, MemberSink sink, EventResult result) {
    switch (result) {
      case EventResult.Joined(String memberId, String formerId) -> {
        sessions.end(formerId, GroupProblem.replaced());
        sessions.joined(memberId, joining.sessionTimeoutMillis(), sink);
      }
      case EventResult.Replaced() -> sink.ended(GroupProblem.replaced());
      case EventResult.Full(int membersMax) ->
          sink.ended(GroupProblem.membersFull(name, membersMax));
      default ->
          sink.ended(
              operator.wasKicked(joining.memberId())
                  ? GroupProblem.kicked()
                  : GroupProblem.unknownMember(name, joining.memberId()));
    }
  }

  void heartbeat(String memberId, MemberSink sink) {
    if (sessions.keepAlive(memberId, sink) != null) {
      sink.heartbeat(record.generation());
    }
  }

  void keepAlive(String memberId, MemberSink sink) {
    sessions.keepAlive(memberId, sink);
  }

  void release(String memberId, MemberSink sink, Set<PartitionId> partitions) {
    if (sessions.releases(record, memberId, sink, partitions)) {
      submit(new GroupEvent.Release(memberId, partitions), _ -> {}, _ -> {});
    }
  }

  /** Removes a member. A static member keeps its partitions until its session times out. */
  void leave(String memberId, MemberSink sink) {
    CoordinatorSession session = sessions.keepAlive(memberId, sink);
    if (session == null || session.isLeaving()) {
      return;
    }
    if (record.members().stream()
        .anyMatch(member -> member.id().equals(memberId) && !member.instanceId().isEmpty())) {
      session.disconnect(coordinator.elapsedMillis());
      sink.left();
      return;
    }
    session.beginLeave();
    submit(new GroupEvent.Leave(memberId, LeaveReason.ITSELF), _ -> sink.left(), sink::ended);
  }

  void disconnected(MemberSink sink) {
    sessions.disconnected(sink);
  }

  CompletableFuture<Void> delete() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    deletions.add(done);
    advanceSoon();
    return done;
  }

  /** Recomputes the assignment after the topics or the coordinator have changed. */
  void refresh() {
    submit(new GroupEvent.Refresh(), _ -> {}, _ -> {});
  }

  /** Evicts the group from memory unless it has members or pending work. */
  void evictWhenIdle() {
    advanceSoon();
  }

  /** Returns true if these topics may affect a member, including one whose join is in flight. */
  boolean reads(Set<String> topicNames) {
    return inFlight
        || sessions.isAnyAssignmentUnsent()
        || record.members().stream()
            .anyMatch(member ->
                !member.topicPattern().isEmpty()
                    || member.topics().stream().anyMatch(topicNames::contains));
  }

  /** Removes timed-out members, and sends partitions that are no longer withheld. */
  void tick() {
    sessions.tick(record, this::timedOut);
    if (!inFlight) {
      sessions.sendWithheld(record);
    }
    operator.expireKicks();
  }

  private void timedOut(
      String memberId, CoordinatorSession session, LeaveReason why, String message) {
    session.beginLeave();
    submit(
        new GroupEvent.Leave(memberId, why),
        _ -> sessions.end(memberId, new GroupProblem(new Kind.UnknownMember(), message)),
        _ -> session.cancelLeave());
  }

  /** Completes once the event is part of the stored record. */
  CompletableFuture<EventResult> submit(GroupEvent event) {
    CompletableFuture<EventResult> stored = new CompletableFuture<>();
    submit(event, stored::complete, stored::completeExceptionally);
    return stored;
  }

  void submit(GroupEvent event, Consumer<EventResult> then, Consumer<GroupProblem> failed) {
    queue.add(new Queued(event, then, failed));
    advanceSoon();
  }

  private void advanceSoon() {
    if (!advancing && !inFlight) {
      advancing = true;
      coordinator.enqueue(() -> {
        advancing = false;
        guarded(List.of(), this::advance);
      });
    }
  }

  /** Closes the group after an unexpected exception, so that it is reloaded instead of stalling. */
  private void guarded(List<Queued> batch, Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      GroupProblem problem = GroupProblem.unknownOutcome("the coordinator failed");
      batch.forEach(each -> each.failed.accept(problem));
      close(problem);
      throw e;
    }
  }

  private void advance() {
    if (inFlight || closed) {
      return;
    }
    boolean starts = record.members().isEmpty() && queue.stream().anyMatch(Queued::enters);
    ClassicRecord running = starts ? store.runningClassic(name) : null;
    if (running != null) {
      takeOver(running);
    } else if (!queue.isEmpty()) {
      step(List.copyOf(queue));
    } else if (!deletions.isEmpty()) {
      deleteNow();
    } else if (record.hasClassicMembers()) {
      handBackIfReady();
    } else if (record.members().isEmpty() && operator.isIdle()) {
      closed = true;
      coordinator.evict(this);
    }
  }

  /**
   * Converts a running classic group in the same write as the joins of its first polling members.
   */
  private void takeOver(ClassicRecord running) {
    List<Queued> batch = queue.stream().filter(Queued::enters).toList();
    GroupStep step;
    try {
      step = plan(RecordConversion.toNative(name, running, store.view()), batch);
    } catch (GroupProblem e) {
      close(e);
      return;
    }
    if (step.results().stream().allMatch(EventResult.Full.class::isInstance)) {
      close(GroupProblem.membersFull(name, store.membersMax()));
      return;
    }
    queue.removeIf(Queued::enters);
    migrate(step.next(), outcome -> guarded(batch, () -> onOutcome(batch, step, outcome)));
  }

  private void handBackIfReady() {
    ClassicRecord next = classic.classicRecord();
    if (next != null) {
      migrate(next, _ -> close(GroupProblem.migrated(name)));
    }
  }

  private void migrate(StoredGroup next, Consumer<@Nullable Outcome> then) {
    inFlight = true;
    coordinator.whenDone(
        store.migrate(name, next),
        outcome -> {
          coordinator.mayHaveMigrated(name);
          then.accept(outcome);
        });
  }

  private GroupStep plan(GroupRecord from, List<Queued> batch) {
    return GroupStep.of(
        from,
        batch.stream().map(Queued::event).toList(),
        coordinator.subscriptions(name),
        target,
        store.membersMax(),
        coordinator.nowMillis());
  }

  private void step(List<Queued> batch) {
    GroupStep step = plan(record, batch);
    queue.clear();
    inFlight = true;
    if (step.next().version() == record.version()) {
      finish(batch, step, 0);
      return;
    }
    coordinator.whenDone(
        store.update(name, record.version(), step.next(), step.offsets()),
        outcome -> guarded(batch, () -> onOutcome(batch, step, outcome)));
  }

  private void onOutcome(List<Queued> batch, GroupStep step, @Nullable Outcome outcome) {
    switch (outcome) {
      case Outcome.GroupUpdated(_, long historyId) -> finish(batch, step, historyId);
      case Outcome.Busy(long millis) -> retryAfter(millis, batch);
      case Outcome.Invalid(String why) -> rejectJoins(batch, why);
      case null, default -> {
        GroupProblem problem = GroupProblem.of(name, outcome);
        batch.forEach(each -> each.failed.accept(problem));
        close(problem);
      }
    }
  }

  /**
   * Rejects the joins that make the record too large for a command, and retries the other events.
   * Without joins, it rejects all events.
   */
  private void rejectJoins(List<Queued> batch, String why) {
    GroupProblem problem = GroupProblem.tooLarge(name, why);
    boolean joins = batch.stream().anyMatch(each -> each.event.isJoin());
    List<Queued> since = List.copyOf(queue);
    queue.clear();
    for (Queued each : batch) {
      if (!joins || each.event.isJoin()) {
        each.failed.accept(problem);
      } else {
        queue.add(each);
      }
    }
    queue.addAll(since);
    inFlight = false;
    advance();
  }

  private void retryAfter(long millis, List<Queued> batch) {
    coordinator.later(
        Math.max(1, millis),
        () -> {
          if (closed) {
            GroupProblem problem = GroupProblem.unavailable("the coordinator has changed");
            batch.forEach(each -> each.failed.accept(problem));
            return;
          }
          List<Queued> since = List.copyOf(queue);
          queue.clear();
          queue.addAll(batch);
          queue.addAll(since);
          inFlight = false;
          advance();
        });
  }

  private void finish(List<Queued> batch, GroupStep step, long historyId) {
    if (closed) {
      GroupProblem unknown =
          GroupProblem.unknownOutcome("the coordinator changed while the request was in flight");
      batch.forEach(each -> each.failed.accept(unknown));
      return;
    }
    GroupRecord before = record;
    record = step.next();
    target = step.target();
    polling.recordChanged();
    for (int i = 0; i < batch.size(); i++) {
      batch.get(i).then.accept(step.results().get(i));
    }
    sessions.notifyMembers(before, record);
    polling.releaseUnused();
    if (step.offsets() != null) {
      HistoryEntry entry = historyId == 0 ? null : store.history(name, historyId);
      operator.offsetsStored(historyId, entry);
    }
    inFlight = false;
    advance();
  }

  private void deleteNow() {
    List<CompletableFuture<Void>> batch = List.copyOf(deletions);
    deletions.clear();
    if (!record.members().isEmpty()) {
      GroupProblem notEmpty = GroupProblem.notEmpty(name, record.members().size());
      batch.forEach(each -> each.completeExceptionally(notEmpty));
      return;
    }
    inFlight = true;
    coordinator.whenDone(
        store.delete(name, record.version()),
        outcome -> {
          if (outcome instanceof Outcome.Done) {
            record = GroupRecord.empty(coordinator.nowMillis());
            batch.forEach(each -> each.complete(null));
            inFlight = false;
            advance();
          } else {
            GroupProblem problem = GroupProblem.of(name, outcome);
            batch.forEach(each -> each.completeExceptionally(problem));
            close(problem);
          }
        });
  }

  /** Ends all streams and fails the pending events. The committed record is unchanged. */
  void close(GroupProblem problem) {
    if (closed) {
      return;
    }
    closed = true;
    coordinator.evict(this);
    sessions.endAll(problem);
    queue.forEach(each -> each.failed.accept(problem));
    queue.clear();
    deletions.forEach(each -> each.completeExceptionally(problem));
    operator.close();
  }
}
