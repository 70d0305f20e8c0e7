package dev.funes.broker.rows;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.AccessRowsRequest;
import dev.funes.proto.v1.AccessRowsResponse;
import dev.funes.proto.v1.RowTable;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.RowCommand;
import dev.funes.replication.data.DataGroup;
import dev.funes.state.StateClosedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * One shard of a table, on its leader. It runs one step at a time: a read barrier, then all waiting
 * operations, then one Raft command for their changes. Thread-safe.
 */
final class RowShard {
  private static final int STEP_BYTES_MAX = 128 << 10;
  private static final int STEP_RESPONSE_BYTES_MAX = 8 << 20;
  private static final int WAITING_BYTES_MAX = 16 << 20;
  private static final int CALL_OVERHEAD_BYTES = 256;
  private static final long RETRY_MILLIS = 20;

  private record Call(AccessRowsRequest request, CompletableFuture<AccessRowsResponse> response) {
    int bytes() {
      return request.getSerializedSize() + CALL_OVERHEAD_BYTES;
    }
  }

  private final Routing routing;
  private final RaftGroupId group;
  private final RowTable table;
  private final Executor executor;

  // Guarded by this.
  private final Deque<Call> waiting = new ArrayDeque<>();
  private long waitingBytes;
  private boolean stepping;

  RowShard(Routing routing, RaftGroupId group, RowTable table, Executor executor) {
    this.routing = routing;
    this.group = group;
    this.table = table;
    this.executor = executor;
  }

  CompletableFuture<AccessRowsResponse> submit(AccessRowsRequest request) {
    Call call = new Call(request, new CompletableFuture<>());
    boolean starts;
    synchronized (this) {
      if (waitingBytes >= WAITING_BYTES_MAX) {
        return failedFuture(retry("too many operations on rows are waiting"));
      }
      waiting.add(call);
      waitingBytes += call.bytes();
      starts = !stepping;
      stepping = true;
    }
    if (starts) {
      step();
    }
    return call.response;
  }

  private void step() {
    List<Call> calls = take();
    if (calls.isEmpty()) {
      return;
    }
    var _ =
        routing
            .barriers()
            .read(group)
            .thenComposeAsync(_ -> run(calls), executor)
            .whenCompleteAsync(
                (responses, failure) -> {
                  int served = failure == null ? responses.size() : calls.size();
                  putBack(calls.subList(served, calls.size()));
                  step();
                  for (int i = 0; i < served; i++) {
                    if (failure == null) {
                      calls.get(i).response.complete(responses.get(i));
                    } else {
                      calls.get(i).response.completeExceptionally(failure);
                    }
                  }
                },
                executor);
  }

  private synchronized List<Call> take() {
    List<Call> calls = new ArrayList<>();
    long bytes = 0;
    while (!waiting.isEmpty()
        && (calls.isEmpty() || bytes + waiting.element().bytes() <= STEP_BYTES_MAX)) {
      calls.add(waiting.remove());
      bytes += calls.getLast().bytes();
    }
    waitingBytes -= bytes;
    stepping = !calls.isEmpty();
    return calls;
  }

  private synchronized void putBack(List<Call> calls) {
    for (Call call : calls.reversed()) {
      waiting.addFirst(call);
      waitingBytes += call.bytes();
    }
  }

  /** Returns the responses to the first calls, or to all. */
  private CompletableFuture<List<AccessRowsResponse>> run(List<Call> calls) {
    DataGroup data = routing.replica().dataGroup(group);
    if (data == null) {
      throw retry("raft group " + group + " has moved");
    }
    List<AccessRowsResponse> responses = new ArrayList<>();
    RowStep step;
    try {
      step = new RowStep(data.rows(), table);
      long bytes = 0;
      while (responses.size() < calls.size() && bytes < STEP_RESPONSE_BYTES_MAX) {
        responses.add(step.run(calls.get(responses.size()).request));
        bytes += responses.getLast().getSerializedSize();
      }
      if (!step.isConsistent()) {
        throw retry("the rows changed while they were read");
      }
    } catch (StateClosedException e) {
      throw retry("the replica of raft group " + group + " has closed");
    }
    RowCommand command = step.command();
    return command == null
        ? completedFuture(responses)
        : data.propose(command)
            .thenApply(outcome ->
                switch (outcome) {
                  case Outcome.RowsChanged _ -> responses;
                  case Outcome.VersionConflict _ -> throw retry("another leader changed the rows");
                  default ->
                      throw new BrokerException(
                          OutcomeMapping.error(routing.replica().placement(), "rows", outcome));
                });
  }

  private static BrokerException retry(String cause) {
    return new BrokerException(BrokerErrors.retry(cause, RETRY_MILLIS));
  }
}
