package dev.funes.raft.ratis;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Appends a leader's entries on the thread that received them, and closes two races in Ratis 3.3.1.
 * Ratis checks the leader's term under the group's lock, but appends after releasing it. A vote for
 * another leader in between can lose acknowledged entries in two ways:
 *
 * <ul>
 *   <li>The vote is based on a log without the entries, but the old leader counts them as
 *       replicated. So the term is checked again before the entries are acknowledged.
 *   <li>The new leader's entries are appended first, and the old leader's overwrite them. So a
 *       group handles one request with entries at a time, from any sender. Meanwhile it neither
 *       starts a requested election nor decides whether it needs a checkpoint.
 * </ul>
 */
final class EntryIntake implements InvocationHandler {

  private final RaftServer server;

  private EntryIntake(RaftServer server) {
    this.server = server;
  }

  /**
   * Returns a proxy of the server for the transport, which intercepts requests from other nodes.
   */
  static RaftServer wrap(RaftServer server) {
    return (RaftServer)
        Proxy.newProxyInstance(
            RaftServer.class.getClassLoader(),
            new Class<?>[] {RaftServer.class},
            new EntryIntake(server));
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    if (arguments != null && arguments.length == 1) {
      if (arguments[0] instanceof AppendEntriesRequestProto request
          && method.getName().equals("appendEntriesAsync")) {
        return receive(request);
      }
      if (arguments[0] instanceof StartLeaderElectionRequestProto request) {
        if (adapter(division(request.getServerRequest())).candidacy().isStarting()) {
          throw new ServerNotReadyException("the node is starting");
        }
        return withAppendLock(
            request.getServerRequest(), () -> server.startLeaderElection(request));
      }
      if (arguments[0] instanceof RequestVoteRequestProto request) {
        return vote(request);
      }
      if (arguments[0] instanceof ReadIndexRequestProto request) {
        return readIndex(request);
      }
      if (arguments[0] instanceof InstallSnapshotRequestProto request) {
        // Before the replica has started, Ratis would begin a copy that it can never finish.
        return adapter(division(request.getServerRequest()))
            .appendGate()
            .admit(() ->
                withAppendLock(request.getServerRequest(), () -> server.installSnapshot(request)));
      }
    }
    try {
      return method.invoke(server, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /**
   * Ratis tells every candidate that is not a voter to shut down. A node that was demoted while it
   * was down must keep running instead, and learn its new role from the log.
   */
  private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    RaftRpcRequestProto header = request.getServerRequest();
    Candidacy candidacy = adapter(division(header)).candidacy();
    candidacy.requireVoter();
    RequestVoteReplyProto reply = server.requestVote(request);
    if (!reply.getServerReply().getSuccess()) {
      candidacy.voteDenied();
    }
    return reply.getShouldShutdown()
            && RatisIds.isListener(division(header), RaftPeerId.valueOf(header.getRequestorId()))
        ? reply.toBuilder().setShouldShutdown(false).build()
        : reply;
  }

  /**
   * A leader that is not ready yet responds once it has applied its first entry, without asking the
   * voters. It may have been replaced by then, so the read is repeated.
   */
  private CompletableFuture<ReadIndexReplyProto> readIndex(ReadIndexRequestProto request) {
    try {
      DivisionInfo info = division(request.getServerRequest()).getInfo();
      long term = info.getCurrentTerm();
      boolean wasReady = info.isLeaderReady();
      return server
          .readIndexAsync(request)
          .thenCompose(reply ->
              reply.getServerReply().getSuccess() && !(wasReady && info.getCurrentTerm() == term)
                  ? readIndex(request)
                  : CompletableFuture.completedFuture(reply));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<AppendEntriesReplyProto> receive(AppendEntriesRequestProto request) {
    try {
      RaftServer.Division division = division(request.getServerRequest());
      LeaderRequests requests = adapter(division).leaderRequests();
      requests.received(request);
      return request.getEntriesCount() == 0
          ? append(division, request)
          : receiveEntries(division, request).whenComplete((_, failure) -> requests.ended(failure));
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static CompletableFuture<AppendEntriesReplyProto> receiveEntries(
      RaftServer.Division division, AppendEntriesRequestProto request) {
    try {
      adapter(division).data().leaderCommitted(LeaderCommit.of(request));
      CatchUpWindow window = adapter(division).catchUpWindow();
      window.awaitCapacity(division.getInfo()::getLastAppliedIndex);
      Lock appendLock = appendLock(division);
      appendLock.lock();
      try {
        CompletableFuture<AppendEntriesReplyProto> appended =
            append(division, ReceivedEntries.detached(request));
        long lastIndex = request.getEntries(request.getEntriesCount() - 1).getIndex();
        if (lastIndex <= request.getLeaderCommit()
            && lastIndex < division.getRaftLog().getNextIndex()) {
          window.received(lastIndex, request.getSerializedSize());
        }
        long leaderTerm = request.getLeaderTerm(); // The callback must not keep the message.
        return appended.thenApply(reply -> recheckTerm(division, leaderTerm, reply));
      } finally {
        appendLock.unlock();
      }
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Handles a leadership transfer or a checkpoint notice while no entries are being added. */
  private <T> T withAppendLock(RaftRpcRequestProto header, CheckedSupplier<T, IOException> call)
      throws IOException {
    Lock appendLock = appendLock(division(header));
    appendLock.lock();
    try {
      return call.get();
    } finally {
      appendLock.unlock();
    }
  }

  private RaftServer.Division division(RaftRpcRequestProto header) throws IOException {
    return server.getDivision(RaftGroupId.valueOf(header.getRaftGroupId().getId()));
  }

  private static Lock appendLock(RaftServer.Division division) {
    return adapter(division).appendLock();
  }

  private static StateMachineAdapter adapter(RaftServer.Division division) {
    return (StateMachineAdapter) division.getStateMachine();
  }

  /** Calls the division directly. The server would switch to another thread and block this one. */
  private static CompletableFuture<AppendEntriesReplyProto> append(
      RaftServer.Division division, AppendEntriesRequestProto request) throws IOException {
    var replica = (RaftServerAsynchronousProtocol) division;
    return adapter(division)
        .appendGate()
        .admit(() -> replica.appendEntriesAsync(withSafeCommit(request)));
  }

  /**
   * Without a previous entry, Ratis takes the logs to match up to index 0 instead of -1. A
   * heartbeat would then commit the first entry of a deposed leader, and it could never be
   * replaced.
   */
  private static AppendEntriesRequestProto withSafeCommit(AppendEntriesRequestProto request) {
    if (request.hasPreviousLog()) {
      return request;
    }
    long matched = RaftLog.INVALID_LOG_INDEX + request.getEntriesCount();
    return request.toBuilder()
        .setLeaderCommit(Math.min(request.getLeaderCommit(), matched))
        .build();
  }

  private static AppendEntriesReplyProto recheckTerm(
      RaftServer.Division division, long leaderTerm, AppendEntriesReplyProto reply) {
    if (reply.getResult() != AppendResult.SUCCESS) {
      return reply;
    }
    long term = termUnderLock(division);
    return term == leaderTerm
        ? reply
        : reply.toBuilder()
            .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
            .setResult(AppendResult.NOT_LEADER)
            .setTerm(term)
            .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
            .build();
  }

  /** Reads the term under the lock in which a vote both compares the logs and updates the term. */
  private static long termUnderLock(RaftServer.Division division) {
    synchronized (division) {
      return division.getInfo().getCurrentTerm();
    }
  }
}
