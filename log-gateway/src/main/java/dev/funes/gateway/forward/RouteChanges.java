package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.BlockingCalls.await;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.RouteApi;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.host.HostResource;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.declare.UnroutedRecords;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.ChangeRoutesResponse;
import dev.funes.proto.v1.DeleteRoutesRequest;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Route;
import dev.funes.proto.v1.RouteFilter;
import dev.funes.proto.v1.TakeOverRoutesRequest;
import dev.funes.security.Resource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds, takes over and deletes routes, on virtual threads. Thread-safe. */
final class RouteChanges implements RouteApi.Source {
  private static final int BATCH_ENTRIES_MAX = 100;
  private static final int BATCH_BYTES_MAX = 1 << 20;
  private static final int ATTEMPTS_MAX = 3;

  /** Catalogs change often, so one change does not outdate an empty list of stopped routes. */
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final Comparator<Route> ORDER =
      Comparator.comparing((Route route) -> route.getProblem().isEmpty())
          .thenComparing(Route::getAuthor)
          .thenComparing(Route::getSource)
          .thenComparing(Route::getTarget)
          .thenComparingLong(Route::getId);

  private record Stopped(List<Route> routes, Object rules, long catalogVersion, long nanos) {}

  /** Commits the change of some entries, each of which has the given routes. */
  private interface Commit {
    CompletableFuture<Void> of(List<List<AuthoredRoute>> entries);
  }

  private final ForwardContext node;
  private final ForwardingWorkers workers;
  private volatile @Nullable Stopped stopped;

  RouteChanges(ForwardContext node, ForwardingWorkers workers) {
    this.node = node;
    this.workers = workers;
  }

  @Override
  public List<Route> stopped() {
    if (node.broker().nodeSecurity().isEmpty()) {
      return List.of();
    }
    Object rules = node.broker().view().security();
    long version = node.routes().catalog().version();
    long now = System.nanoTime();
    Stopped known = stopped;
    if (known == null
        || !known.rules().equals(rules)
        || (known.catalogVersion() != version
            && (!known.routes().isEmpty() || now - known.nanos() > REUSE_NANOS))) {
      known = new Stopped(routes(RouteFilter.getDefaultInstance()), rules, version, now);
      stopped = known;
    }
    return known.routes();
  }

  /** The messages of a temporary queue end with its consumers. */
  @Override
  public CompletableFuture<CatalogChange> beforeDeletion(Queue queue) {
    Catalog catalog = node.routes().catalog();
    return QueueAttributes.isTemporary(queue)
        ? CompletableFuture.completedFuture(CatalogChange.NONE)
        : new UnroutedRecords(node.broker(), node.own())
            .beforeRemoval(
                catalog,
                ExchangeEntries.bindingsToQueue(
                    catalog, node.broker().queueLookup(), queue.getName()));
  }

  @Override
  public CompletableFuture<List<Route>> find(RouteFilter filter) {
    return node.broker().catalog().sync().thenCompose(_ -> workers.call(() -> routes(filter)));
  }

  @Override
  public CompletableFuture<ChangeRoutesResponse> takeOver(
      TakeOverRoutesRequest request, Author author, Consumer<Route> changed) {
    Function<AuthoredRoute, String> objection =
        each -> {
          Author next = forRoute(author, each);
          String problem = AuthoredRoute.problem(each.check(), next);
          if (each.author().equals(next)) {
            return problem.isEmpty() ? "it has this author already" : problem;
          }
          return problem.isEmpty() && !request.getForce() ? each.route().getCaution() : problem;
        };
    Commit commit =
        entries -> {
          CatalogChange change = CatalogChange.NONE;
          for (List<AuthoredRoute> routes : entries) {
            CatalogEntry entry = routes.getFirst().entry();
            byte[] value = entry.value();
            for (AuthoredRoute each : routes) {
              value = each.rewrite().apply(value, forRoute(author, each));
            }
            change = change.put(entry.key(), entry.version(), value);
          }
          return node.definitions().change(change);
        };
    return workers.call(
        () -> change(request.getFilter(), request.getDryRun(), objection, commit, changed));
  }

  @Override
  public CompletableFuture<ChangeRoutesResponse> delete(
      DeleteRoutesRequest request, Consumer<Route> changed) {
    Function<AuthoredRoute, String> objection =
        each ->
            switch (each.route().getKind()) {
              case BINDING, SUBSCRIPTION -> "";
              default -> "it is a setting of its source; take it over, or change the source";
            };
    Commit commit =
        entries ->
            node.removals()
                .deleteBindings(entries.stream().map(each -> each.getFirst().entry()).toList());
    return workers.call(
        () -> change(request.getFilter(), request.getDryRun(), objection, commit, changed));
  }

  /**
   * If the author's rules do not suffice, its permission on the route's virtual host counts too.
   */
  private Author forRoute(Author author, AuthoredRoute route) {
    Catalog catalog = node.routes().catalog();
    String source = route.route().getSource();
    HostResource declared =
        HostResource.of(
            catalog,
            source.startsWith(ResourceNames.EXCHANGE_PREFIX)
                ? Resource.topic(source)
                : Resource.group(source));
    return declared == null || AuthoredRoute.problem(route.check(), author).isEmpty()
        ? author
        : author.toBuilder().setVirtualHost(declared.virtualHost()).build();
  }

  /** Starts again after a conflict. The routes that have changed are then no longer selected. */
  private ChangeRoutesResponse change(
      RouteFilter filter,
      boolean dryRun,
      Function<AuthoredRoute, String> objection,
      Commit commit,
      Consumer<Route> listener)
      throws InterruptedException {
    List<Route> changed = new ArrayList<>();
    for (int attempt = 1; ; attempt++) {
      var response = ChangeRoutesResponse.newBuilder();
      try {
        await(node.routes().sync());
        Set<Long> done = changed.stream().map(Route::getId).collect(Collectors.toSet());
        Map<Long, List<AuthoredRoute>> byEntry = new LinkedHashMap<>();
        for (AuthoredRoute each : select(filter)) {
          String reason = objection.apply(each);
          if (reason.isEmpty()) {
            byEntry.computeIfAbsent(each.entry().id(), _ -> new ArrayList<>()).add(each);
          } else if (!done.contains(each.entry().id())) {
            skip(each.route(), reason, response);
          }
        }
        for (List<List<AuthoredRoute>> batch : batches(List.copyOf(byEntry.values()))) {
          if (!dryRun) {
            await(commit.of(batch));
          }
          List<Route> routes =
              batch.stream().flatMap(List::stream).map(AuthoredRoute::route).toList();
          routes.forEach(listener);
          changed.addAll(routes);
        }
        return response
            .addAllChangedRoutes(changed.subList(0, Math.min(changed.size(), RouteApi.LISTED_MAX)))
            .setChangedCount(changed.size())
            .build();
      } catch (GatewayException e) {
        if (e.kind() != GatewayException.Kind.UNAVAILABLE) {
          throw new BrokerException(BrokerErrors.invalid("filter", e.getMessage()));
        } else if (attempt == ATTEMPTS_MAX) {
          throw new BrokerException(BrokerErrors.unknownOutcome(e.getMessage()));
        }
      }
    }
  }

  private static void skip(Route route, String reason, ChangeRoutesResponse.Builder response) {
    response.setSkippedCount(response.getSkippedCount() + 1);
    if (response.getSkippedCount() <= RouteApi.LISTED_MAX) {
      response.addSkippedRoutesBuilder().setRoute(route).setReason(reason);
    }
  }

  private static List<List<List<AuthoredRoute>>> batches(List<List<AuthoredRoute>> entries) {
    List<List<List<AuthoredRoute>>> batches = new ArrayList<>();
    int from = 0;
    long bytes = 0;
    for (int i = 1; i <= entries.size(); i++) {
      bytes += entries.get(i - 1).getFirst().entry().sizeBytes();
      if (i == entries.size() || i - from == BATCH_ENTRIES_MAX || bytes >= BATCH_BYTES_MAX) {
        batches.add(entries.subList(from, i));
        from = i;
        bytes = 0;
      }
    }
    return batches;
  }

  private List<Route> routes(RouteFilter filter) {
    return select(filter).stream().map(AuthoredRoute::route).toList();
  }

  private List<AuthoredRoute> select(RouteFilter filter) {
    Set<Long> ids = Set.copyOf(filter.getIdsList());
    String author = filter.getAuthor();
    return RouteScan.of(node.broker(), name -> author.isEmpty() || name.equals(author)).stream()
        .filter(each -> each.isStopped() || filter.getIncludeWorking())
        .filter(each -> ids.isEmpty() || ids.contains(each.entry().id()))
        .sorted(Comparator.comparing(AuthoredRoute::route, ORDER))
        .toList();
  }
}
