package dev.funes.client;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Adds the credentials to each call. If a node rejects a token that has been renewed since, the
 * call ends with a transient failure, so that it is retried with the new token. Thread-safe.
 */
final class CredentialsInterceptor implements ClientInterceptor {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** Ends the retries with a supplier that returns a different invalid token every time. */
  private static final int REJECTED_TOKENS_MAX = 3;

  /** A stream that stayed open for this long had a valid token at first, even if it was idle. */
  private static final long ACCEPTED_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final AuthorizationHeader credentials;
  private String lastRejected = "";
  private int rejectedInARow;

  CredentialsInterceptor(AuthorizationHeader credentials) {
    this.credentials = credentials;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    Attempt attempt = new Attempt(method.getType() != MethodDescriptor.MethodType.UNARY);
    return new RenewableCall<>(
        next.newCall(method, options.withCallCredentials(attempt)), method, "token", attempt);
  }

  private synchronized void accepted() {
    rejectedInARow = 0;
  }

  /** Returns whether another token is worth trying. */
  private synchronized boolean rejected(String header) {
    if (!header.equals(lastRejected)) {
      lastRejected = header;
      rejectedInARow++;
    }
    return rejectedInARow < REJECTED_TOKENS_MAX;
  }

  /** The credentials of one call. gRPC asks for them after the node has been verified. */
  private final class Attempt extends CallCredentials implements RenewableCall.Presented {
    private final boolean isStream;
    private volatile @Nullable String sent;
    private volatile long sentNanos;

    Attempt(boolean isStream) {
      this.isStream = isStream;
    }

    @Override
    public void applyRequestMetadata(RequestInfo info, Executor executor, MetadataApplier applier) {
      String header;
      try {
        header = credentials.header();
      } catch (IllegalStateException e) {
        applier.fail(Status.UNAUTHENTICATED.withCause(e));
        return;
      }
      sentNanos = System.nanoTime();
      sent = header;
      Metadata headers = new Metadata();
      headers.put(AUTHORIZATION, header);
      applier.apply(headers);
    }

    @Override
    public void onAccepted() {
      accepted();
    }

    @Override
    public boolean isOutdated() {
      String header = sent;
      if (header == null) {
        return false;
      }
      if (isStream && System.nanoTime() - sentNanos >= ACCEPTED_NANOS) {
        accepted();
      }
      try {
        return rejected(header) && !header.equals(credentials.header());
      } catch (IllegalStateException e) {
        return false;
      }
    }
  }
}
