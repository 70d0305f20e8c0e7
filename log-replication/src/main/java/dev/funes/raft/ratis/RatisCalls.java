package dev.funes.raft.ratis;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.RaftUnavailableException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.RaftClientReply;
import org.jspecify.annotations.Nullable;

/** Runs Ratis requests whose only result is success or failure, with a timeout. Thread-safe. */
public final class RatisCalls {

  /** Starts a request, and may throw if it cannot. */
  public interface Call {
    CompletableFuture<RaftClientReply> make() throws IOException;
  }

  private final RaftGroupId group;

  public RatisCalls(RaftGroupId group) {
    this.group = group;
  }

  /**
   * Runs the call. Every failure, including a timeout, becomes a {@link RaftUnavailableException}.
   *
   * @param operation names the operation in error messages
   */
  public CompletableFuture<Void> make(String operation, int millisMax, Call call) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    try {
      var _ =
          call.make().whenComplete((reply, failure) -> finish(result, operation, reply, failure));
    } catch (IOException | RuntimeException e) {
      finish(result, operation, null, e);
    }
    return result
        .orTimeout(millisMax, MILLISECONDS)
        .exceptionallyCompose(failure ->
            CompletableFuture.failedFuture(
                failure instanceof TimeoutException
                    ? new RaftUnavailableException(
                        message(operation) + " timed out after " + millisMax + " ms")
                    : failure));
  }

  private void finish(
      CompletableFuture<Void> result,
      String operation,
      @Nullable RaftClientReply reply,
      @Nullable Throwable failure) {
    if (reply != null && reply.isSuccess()) {
      result.complete(null);
      return;
    }
    Throwable cause = failure != null ? SubmissionOutcomes.unwrapped(failure) : null;
    if (cause == null && reply != null) {
      cause = reply.getException();
    }
    String message = message(operation) + " failed: " + SubmissionOutcomes.text(cause);
    result.completeExceptionally(
        cause == null
            ? new RaftUnavailableException(message)
            : new RaftUnavailableException(message, cause));
  }

  private String message(String operation) {
    return "raft group " + group + ": " + operation;
  }
}
