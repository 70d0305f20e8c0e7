package dev.funes.broker;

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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Lists routes, and replaces their authors. {@code route.proto} describes the messages. */
public interface RouteApi {
  /** The most routes in one list of a response. */
  int LISTED_MAX = 1_000;

  /** The node's gateway, which knows what each route needs. It checks no permission of a caller. */
  interface Source {
    /** Returns the stopped routes first. */
    CompletableFuture<List<Route>> find(RouteFilter filter);

    /**
     * Gives the selected routes the author.
     *
     * @param changed gets each route once its change is committed
     */
    CompletableFuture<ChangeRoutesResponse> takeOver(
        TakeOverRoutesRequest request, Author author, Consumer<Route> changed);

    CompletableFuture<ChangeRoutesResponse> delete(
        DeleteRoutesRequest request, Consumer<Route> changed);

    /** By this node's metadata, without a read barrier. It may scan the catalog. */
    List<Route> stopped();

    /** Returns the steps that keep the records which wait in exchanges for a queue. */
    CompletableFuture<CatalogChange> beforeDeletion(Queue queue);
  }

  /** Until it is called, there are no routes. */
  void setSource(Source source);

  /** See {@link Source#beforeDeletion}. */
  CompletableFuture<CatalogChange> beforeDeletion(Queue queue);

  /** See {@link Source#stopped}. */
  List<Route> stopped();

  CompletableFuture<ListRoutesResponse> list(RequestContext context, ListRoutesRequest request);

  CompletableFuture<ChangeRoutesResponse> takeOver(
      RequestContext context, TakeOverRoutesRequest request);

  CompletableFuture<ChangeRoutesResponse> delete(
      RequestContext context, DeleteRoutesRequest request);
}
