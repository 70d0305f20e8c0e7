package dev.funes.chaos.workload;

import static java.util.Objects.requireNonNull;

import dev.funes.chaos.history.KeyedOp.Ending;
import dev.funes.chaos.history.KeyedOp.GroupOffset;
import dev.funes.chaos.history.KeyedOp.Kind;
import dev.funes.chaos.history.KeyedOp.PartEnd;
import dev.funes.chaos.history.KeyedOp.Read;
import dev.funes.chaos.history.KeyedOp.Scope;
import dev.funes.client.Admin;
import dev.funes.client.Isolation;
import dev.funes.client.LogPosition;
import dev.funes.client.NodeAddress;
import dev.funes.client.TopicPartition;
import dev.funes.client.TransactionInfo;
import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.proto.v1.FetchOffsetsResponse;
import dev.funes.proto.v1.OffsetServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Detects when transactions, copying and compaction have finished after the writers stop. */
final class KeyedEnding implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final KeyedRun run;
  private final ReplicaScanner scanner;
  private final Admin admin;
  private final Admin uncommitted;
  private final RawChannels channels;

  KeyedEnding(KeyedRun run, ReplicaScanner scanner, Admin admin) {
    this.run = run;
    this.scanner = scanner;
    this.admin = admin;
    this.uncommitted = run.admin(Isolation.READ_UNCOMMITTED);
    this.channels = new RawChannels(run.shared.access.userChannel());
  }

  Ending state() {
    List<String> unfinished =
        admin.transactions().list().stream()
            .filter(each -> each.openFor().isPresent())
            .map(TransactionInfo::toString)
            .toList();
    Map<TopicPartition, LogPosition> all = new HashMap<>();
    run.plan.parts().forEach(part -> all.put(part.name(), new LogPosition.End()));
    var stable = admin.listOffsets(all);
    var ends = uncommitted.listOffsets(all);
    List<PartEnd> parts = new ArrayList<>();
    for (int part = 0; part < all.size(); part++) {
      parts.add(
          new PartEnd(
              part,
              requireNonNull(stable.get(run.name(part))).offset(),
              requireNonNull(ends.get(run.name(part))).offset()));
    }
    List<GroupOffset> offsets = run.plan.groups().stream().flatMap(this::offsets).toList();
    return new Ending(run.now(), unfinished, parts, offsets);
  }

  private Stream<GroupOffset> offsets(String group) {
    NodeAddress node = run.shared.nodes.getFirst();
    channels.resetBackoff(node);
    FetchOffsetsResponse response =
        OffsetServiceGrpc.newBlockingStub(channels.to(node))
            .withDeadlineAfter(TIMEOUT)
            .fetchOffsets(FetchOffsetsRequest.newBuilder().setGroup(group).build());
    return run.plan.numbers(Kind.INPUT).stream()
        .map(part -> {
          int partition = run.name(part).partition();
          return new GroupOffset(
              group,
              part,
              response.getOffsetsList().stream()
                  .filter(each -> each.getPartition() == partition)
                  .mapToLong(each -> each.getOffset())
                  .findAny()
                  .orElse(-1),
              response.getPendingList().stream()
                  .anyMatch(each -> each.getPartition() == partition));
        });
  }

  boolean haveTransactionsEnded() {
    Ending state = state();
    return state.unfinished().isEmpty()
        && state.ends().stream().allMatch(end -> end.stableOffset() == end.endOffset())
        && state.offsets().stream().noneMatch(GroupOffset::pending);
  }

  /** True if no transaction is open in the input, and every group has committed all of it. */
  boolean isInputCopied() {
    Ending state = state();
    for (GroupOffset committed : state.offsets()) {
      PartEnd end = state.ends().get(committed.part());
      if (end.stableOffset() < end.endOffset()) {
        return false;
      }
      Read rest = read(committed.part(), Math.max(0, committed.offset()));
      if (rest == null || !rest.records().isEmpty() || rest.nextOffset() < end.endOffset()) {
        return false;
      }
    }
    return true;
  }

  /** True if every compacted partition has one value per key and no tombstone. */
  boolean isCompacted() {
    for (int part : run.plan.numbers(Kind.COMPACTED)) {
      Read read = read(part, 0);
      Set<Integer> keys = new HashSet<>();
      if (read == null
          || read.records().stream().anyMatch(seen -> seen.tombstone() || !keys.add(seen.key()))) {
        return false;
      }
    }
    return true;
  }

  /** The nodes that have a replica of a partition. */
  List<NodeAddress> replicas(int part) {
    TopicPartition name = run.name(part);
    return admin.describeTopic(name.topic()).partitions().get(name.partition()).replicas();
  }

  private @Nullable Read read(int part, long from) {
    return scanner.read(replicas(part).getFirst(), Scope.FINAL, part, from, TIMEOUT);
  }

  @Override
  public void close() {
    uncommitted.close();
    channels.close();
  }
}
