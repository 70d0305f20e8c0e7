package dev.funes.broker.access;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.Authorizer;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.RequestContext;
import dev.funes.broker.RouteApi;
import dev.funes.cluster.CatalogChange;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.ChangeRoutesResponse;
import dev.funes.proto.v1.DeleteRoutesRequest;
import dev.funes.proto.v1.ListRoutesRequest;
import dev.funes.proto.v1.ListRoutesResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Route;
import dev.funes.proto.v1.RouteFilter;
import dev.funes.proto.v1.TakeOverRoutesRequest;
import dev.funes.security.Operation;
import dev.funes.security.PrincipalName;
import dev.funes.security.Resource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Validates, authorizes and audits the calls of {@link RouteApi}. A change needs the permission
 * with which its caller could also give itself any rule. Thread-safe.
 */
final class AuthorizedRoutes implements RouteApi {
  private final Authorizer authorizer;
  private volatile @Nullable Source source;

  AuthorizedRoutes(Authorizer authorizer) {
    this.authorizer = authorizer;
  }

  @Override
  public void setSource(Source gateway) {
    source = gateway;
  }

  @Override
  public CompletableFuture<CatalogChange> beforeDeletion(Queue queue) {
    Source known = source;
    return known == null ? completedFuture(CatalogChange.NONE) : known.beforeDeletion(queue);
  }

  @Override
  public List<Route> stopped() {
    Source known = source;
    return known == null ? List.of() : known.stopped();
  }

  @Override
  public CompletableFuture<ListRoutesResponse> list(
      RequestContext context, ListRoutesRequest request) {
    return authorizer
        .require(context, Operation.DESCRIBE, Resource.CLUSTER)
        .thenCompose(_ -> {
          requireValid(request.getFilter());
          Source known = source;
          return known == null
              ? completedFuture(List.<Route>of())
              : known.find(request.getFilter());
        })
        .thenApply(found ->
            ListRoutesResponse.newBuilder()
                .addAllRoutes(found.subList(0, Math.min(found.size(), LISTED_MAX)))
                .setTotal(found.size())
                .build());
  }

  @Override
  public CompletableFuture<ChangeRoutesResponse> takeOver(
      RequestContext context, TakeOverRoutesRequest request) {
    String name = request.getNewAuthor();
    return authorizer
        .require(context, Operation.ALTER, Resource.CLUSTER)
        .thenCompose(_ -> {
          if (request.getFilter().getIncludeWorking()) {
            requireNarrow(request.getFilter(), "to take over routes that are not stopped");
          }
          String problem = name.isEmpty() ? null : PrincipalName.problem(name);
          if (problem != null) {
            throw invalid("new_author", problem);
          }
          Author author =
              name.isEmpty()
                  ? authorizer.author(context)
                  : Author.newBuilder().setPrincipal(name).build();
          return audited(
              context,
              "TakeOverRoutes",
              request.getFilter(),
              request.getDryRun(),
              " new_author=" + (name.isEmpty() ? context.principal().name() : name),
              (known, changed) -> known.takeOver(request, author, changed));
        });
  }

  @Override
  public CompletableFuture<ChangeRoutesResponse> delete(
      RequestContext context, DeleteRoutesRequest request) {
    return authorizer
        .require(context, Operation.ALTER, Resource.CLUSTER)
        .thenCompose(_ -> {
          requireNarrow(request.getFilter(), "to delete routes");
          if (request.getFilter().getIncludeWorking()) {
            throw invalid("filter", "only routes that are stopped can be deleted in this way");
          }
          return audited(
              context,
              "DeleteRoutes",
              request.getFilter(),
              request.getDryRun(),
              "",
              (known, changed) -> known.delete(request, changed));
        });
  }

  /** Writes a line for each route that has changed, and one for a failure. */
  private CompletableFuture<ChangeRoutesResponse> audited(
      RequestContext context,
      String call,
      RouteFilter filter,
      boolean dryRun,
      String suffix,
      BiFunction<Source, Consumer<Route>, CompletableFuture<ChangeRoutesResponse>> change) {
    requireValid(filter);
    Source known = source;
    if (known == null) {
      return completedFuture(ChangeRoutesResponse.getDefaultInstance());
    }
    if (dryRun) {
      return change.apply(known, _ -> {});
    }
    Consumer<Route> audit =
        route ->
            audit(
                context,
                call,
                "id=%d author=%s%s kind=%s source=%s target=%s"
                    .formatted(
                        route.getId(),
                        route.getAuthor(),
                        suffix,
                        route.getKind(),
                        route.getSource(),
                        route.getTarget()),
                "ok");
    return change
        .apply(known, audit)
        .whenComplete((_, failure) -> {
          if (failure != null) {
            String result = BrokerErrors.from(failure).code().name();
            audit(context, call, "author=" + filter.getAuthor() + suffix, result);
          }
        });
  }

  private void audit(RequestContext context, String call, String detail, String result) {
    authorizer.auditCall(context, call, Operation.ALTER, Resource.CLUSTER, detail, result);
  }

  private static void requireValid(RouteFilter filter) {
    if (filter.getIdsCount() > LISTED_MAX) {
      throw invalid("ids", "a request must not have more than " + LISTED_MAX + " ids");
    }
  }

  private static void requireNarrow(RouteFilter filter, String purpose) {
    if (filter.getAuthor().isEmpty() && filter.getIdsCount() == 0) {
      throw invalid("author", "an author or an id is required " + purpose);
    }
  }

  private static BrokerException invalid(String field, String message) {
    return new BrokerException(BrokerErrors.invalid(field, message));
  }
}
