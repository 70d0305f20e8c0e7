package dev.funes.broker.access;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.FetchRange;
import dev.funes.broker.FetchResult;
import dev.funes.broker.FetchSession;
import dev.funes.broker.FetchSink;
import dev.funes.broker.FetchSpec;
import dev.funes.broker.LogApi;
import dev.funes.broker.RequestContext;
import dev.funes.security.Operation;

/** Starts a fetch if the principal may read all of its topics, and ends it when that changes. */
final class AuthorizedFetch implements FetchSession {
  private final RequestContext context;
  private final FetchSink sink;
  private final AccessGuard guard;
  private final OpenStreams streams;
  private final AccessRequirement requirement;
  private final FetchSession session;

  // Guarded by this, which also serializes the calls to the sink.
  private boolean ended;
  private Runnable unwatch = () -> {};

  AuthorizedFetch(
      LogApi log,
      RequestContext context,
      FetchSpec spec,
      FetchSink sink,
      AccessGuard guard,
      OpenStreams streams) {
    this.context = context;
    this.sink = sink;
    this.guard = guard;
    this.streams = streams;
    this.requirement =
        guard.all(
            context,
            RequiredPermission.onTopics(
                Operation.READ, spec.ranges().stream().map(FetchRange::topic)));
    this.session = log.openFetch(context, spec, new Results());
  }

  @Override
  public int unsentBytesMax() {
    return session.unsentBytesMax();
  }

  @Override
  public void start() {
    var _ =
        guard
            .authorizer()
            .require(context, requirement)
            .thenRun(this::begin)
            .exceptionally(failure -> {
              fail(BrokerErrors.from(failure));
              return null;
            });
  }

  @Override
  public void onReady() {
    session.onReady();
  }

  @Override
  public void cancel() {
    end(() -> {});
    session.cancel();
  }

  private void begin() {
    synchronized (this) {
      if (ended) {
        return;
      }
      unwatch = streams.watch(context, requirement, this::fail);
    }
    session.start();
  }

  private void fail(BrokerError error) {
    end(() -> sink.fail(error));
    session.cancel();
  }

  private synchronized void end(Runnable lastCall) {
    if (!ended) {
      ended = true;
      unwatch.run();
      lastCall.run();
    }
  }

  private final class Results implements FetchSink {
    @Override
    public boolean isReady() {
      return sink.isReady();
    }

    @Override
    public boolean isSpooled() {
      return sink.isSpooled();
    }

    @Override
    public int send(FetchResult result) {
      synchronized (AuthorizedFetch.this) {
        return ended ? 0 : sink.send(result);
      }
    }

    @Override
    public void complete() {
      end(sink::complete);
    }

    @Override
    public void fail(BrokerError error) {
      end(() -> sink.fail(error));
    }
  }
}
