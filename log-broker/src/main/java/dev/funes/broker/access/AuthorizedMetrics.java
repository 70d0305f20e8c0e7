package dev.funes.broker.access;

import dev.funes.broker.MetricsApi;
import dev.funes.broker.Readiness;
import dev.funes.broker.RecentReplication;
import dev.funes.broker.RequestContext;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Authorizes {@link MetricsApi}. */
final class AuthorizedMetrics implements MetricsApi {
  private static final RequiredPermission DESCRIBE =
      RequiredPermission.onCluster(Operation.DESCRIBE);

  private final MetricsApi api;
  private final AccessGuard guard;

  AuthorizedMetrics(MetricsApi api, AccessGuard guard) {
    this.api = api;
    this.guard = guard;
  }

  @Override
  public MeterRegistry registry() {
    return api.registry();
  }

  @Override
  public CompletableFuture<byte[]> scrape(RequestContext context, Predicate<Resource> visible) {
    Predicate<Resource> allowed =
        resource -> guard.authorizer().allows(context, Operation.DESCRIBE, resource);
    return guard.call(context, DESCRIBE, () -> api.scrape(context, visible.and(allowed)));
  }

  @Override
  public RecentReplication recent() {
    return api.recent();
  }

  @Override
  public CompletableFuture<Readiness> readiness() {
    return api.readiness();
  }
}
