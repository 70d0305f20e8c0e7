package dev.funes.broker.access;

import dev.funes.broker.AppendRequest;
import dev.funes.broker.AppendResult;
import dev.funes.broker.Appender;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.RequestContext;
import dev.funes.broker.TransactionClaim;
import dev.funes.cluster.Topic;
import dev.funes.security.Operation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Requires WRITE on the topic of each append, and on its transactional id if it has one. A copier
 * also needs ALTER on its mirror. A stream can carry several topics, so it ends only when its
 * credential is revoked or its principal can no longer write to any topic.
 */
final class AuthorizedAppender implements Appender {
  private final Appender appender;
  private final RequestContext opener;
  private final AccessGuard guard;
  private final OpenStreams streams;
  private volatile boolean hasWritten;
  private volatile Runnable unwatch = () -> {};

  AuthorizedAppender(
      Appender appender, RequestContext opener, AccessGuard guard, OpenStreams streams) {
    this.appender = appender;
    this.opener = opener;
    this.guard = guard;
    this.streams = streams;
  }

  @Override
  public CompletableFuture<AppendResult> append(
      RequestContext context, AppendRequest request, Runnable queued) {
    RequiredPermission need = RequiredPermission.onTopic(Operation.WRITE, request.topic());
    TransactionClaim claim = request.transaction();
    RequiredPermission extra =
        request.isMirrored()
            ? RequiredPermission.onTopic(Operation.ALTER, request.topic())
            : claim == null
                ? null
                : RequiredPermission.onTransactionalId(Operation.WRITE, claim.transactionalId());
    if (guard.allows(context, need) && (extra == null || guard.allows(context, extra))) {
      return allowed(context, request, queued);
    }
    // The request stays in memory during the read barrier, so it counts as in flight.
    context.connection().quota().begin(request.sizeBytes());
    return guard
        .authorizer()
        .require(context, guard.all(context, extra == null ? List.of(need) : List.of(extra, need)))
        .handle((_, failure) -> Optional.ofNullable(failure).map(BrokerErrors::from))
        .thenCompose(denial -> {
          context.connection().quota().end(request.sizeBytes());
          if (denial.isEmpty()) {
            return allowed(context, request, queued);
          }
          queued.run();
          return CompletableFuture.completedFuture(new AppendResult.Failed(denial.get()));
        });
  }

  @Override
  public void validate(Topic topic, AppendRequest request) {
    appender.validate(topic, request);
  }

  @Override
  public void whenCapacity(Runnable read) {
    appender.whenCapacity(read);
  }

  @Override
  public void whenRevoked(Consumer<BrokerError> end) {
    if (!RuleAuthorizer.isTrusted(opener)) {
      unwatch =
          streams.watch(
              opener, () -> hasWritten ? guard.writesAnyTopic(opener).missing() : null, end);
    }
  }

  @Override
  public void close() {
    unwatch.run();
    appender.close();
  }

  private CompletableFuture<AppendResult> allowed(
      RequestContext context, AppendRequest request, Runnable queued) {
    if (!hasWritten) {
      hasWritten = true;
    }
    return appender.append(context, request, queued);
  }
}
