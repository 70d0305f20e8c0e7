package dev.funes.broker.group.classic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.ClassicGroupApi.Identity;
import dev.funes.broker.ClassicGroupApi.Join;
import dev.funes.broker.ClassicGroupApi.Joined;
import dev.funes.broker.ClassicGroupApi.Status;
import dev.funes.broker.ClassicGroupApi.Sync;
import dev.funes.broker.ClassicGroupApi.Synced;
import dev.funes.group.ClassicMember.Protocol;
import dev.funes.group.ClassicRecord;
import dev.funes.group.OpaqueBytes;
import dev.funes.group.StoredGroup;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A classic group with a manual clock, whose record is stored in memory. */
final class TestGroup implements GroupClock {
  static final int SESSION_MILLIS = 10_000;
  static final int REBALANCE_MILLIS = 60_000;
  static final int MEMBERS_MAX = 5;

  /** The writes in flight while {@link #holdsWrites} is set. */
  final ArrayDeque<CompletableFuture<Void>> writes = new ArrayDeque<>();

  boolean holdsWrites;
  ClassicRecord stored = ClassicRecord.empty(0, 1);
  StoringGroup group;

  private final ClassicLimits limits;
  private long millis = 1_000;

  TestGroup(long initialDelayMillis) {
    limits = new ClassicLimits(MEMBERS_MAX, initialDelayMillis);
    group = new StoringGroup(stored, limits, this, this::store);
  }

  @Override
  public long elapsedMillis() {
    return millis;
  }

  @Override
  public long nowMillis() {
    return millis;
  }

  private CompletableFuture<Void> store(ClassicRecord record) {
    assertThat(record.version()).isEqualTo(stored.version() + 1);
    CompletableFuture<Void> write = new CompletableFuture<>();
    if (holdsWrites) {
      writes.add(write);
    } else {
      write.complete(null);
    }
    return write.thenRun(() -> stored = (ClassicRecord) StoredGroup.decode(record.encode()));
  }

  void failOver() {
    group.close(new IllegalStateException("the coordinator has changed"));
    group = new StoringGroup(stored, limits, this, this::store);
  }

  /** Lets time pass, during which these members send heartbeats. */
  void pass(long duration, Joined... alive) {
    for (long end = millis + duration; millis < end; ) {
      millis = Math.min(end, millis + 1_000);
      Arrays.stream(alive).forEach(this::heartbeat);
      group.run(group.state()::tick);
    }
  }

  static OpaqueBytes bytes(String text) {
    return OpaqueBytes.copyOf(text.getBytes(UTF_8));
  }

  static List<Protocol> protocols(String... names) {
    return Arrays.stream(names).map(name -> new Protocol(name, bytes("for " + name))).toList();
  }

  static Join request(String memberId, String instanceId, List<Protocol> protocols) {
    return new Join(
        new Identity(memberId, instanceId),
        "client",
        SESSION_MILLIS,
        REBALANCE_MILLIS,
        "consumer",
        protocols,
        false,
        true);
  }

  CompletableFuture<Joined> join(Join join) {
    return call(request -> group.state().join(join, "127.0.0.1", request));
  }

  CompletableFuture<Joined> join(String instanceId) {
    return join(request("", instanceId, protocols("range")));
  }

  CompletableFuture<Joined> rejoin(Joined member) {
    return join(request(member.memberId(), "", protocols("range")));
  }

  /** A leader assigns each member its own id. */
  CompletableFuture<Synced> sync(Joined member) {
    Map<String, OpaqueBytes> assignments = new HashMap<>();
    member.members().forEach(each -> assignments.put(each.id(), bytes(each.id())));
    return sync(new Sync(identity(member), member.generation(), "", "", assignments));
  }

  CompletableFuture<Synced> sync(Sync sync) {
    return call(request -> group.state().sync(sync, request));
  }

  Status heartbeat(Joined member) {
    return heartbeat(identity(member), member.generation());
  }

  Status heartbeat(Identity member, int generation) {
    return done(
        this.<Status>call(
            request -> group.respond(request, group.state().heartbeat(member, generation))));
  }

  List<Status> leave(Identity... members) {
    return done(
        this.<List<Status>>call(
            request -> group.respond(request, group.state().leave(List.of(members)))));
  }

  /**
   * Forms a stable group, given an initial delay below the session timeout. The first member leads.
   */
  List<Joined> stable(String... instanceIds) {
    List<CompletableFuture<Joined>> joins = Arrays.stream(instanceIds).map(this::join).toList();
    pass(limits.initialDelayMillis());
    List<Joined> members = joins.stream().map(TestGroup::done).toList();
    members.forEach(member -> assertThat(done(sync(member)).status()).isEqualTo(Status.OK));
    return members;
  }

  static Identity identity(Joined member) {
    return new Identity(member.memberId(), "");
  }

  static <T> T done(CompletableFuture<T> request) {
    assertThat(request).isCompleted();
    return request.join();
  }

  private <T> CompletableFuture<T> call(Consumer<CompletableFuture<T>> operation) {
    CompletableFuture<T> request = new CompletableFuture<>();
    group.run(() -> operation.accept(request));
    return request;
  }
}
