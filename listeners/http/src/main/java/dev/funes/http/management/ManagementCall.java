package dev.funes.http.management;

import static dev.funes.http.management.ManagementRoutes.object;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.Gateway;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.JsonFields;
import dev.funes.http.web.WebRequest;
import dev.funes.proto.v1.AlterAccountsRequest;
import dev.funes.proto.v1.AlterAccountsResponse;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.security.Operation;
import dev.funes.security.SecurityView;
import dev.funes.security.UserTag;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One request. It makes its changes as a client of the gateway, so the access rules, quotas and
 * audit log of AMQP apply. Its methods block, and only the request's thread calls them.
 */
final class ManagementCall implements AutoCloseable {
  private final ListenerContext node;
  private final WebRequest request;
  private final @Nullable String host;
  private final Map<String, GatewayClient> clients = new HashMap<>();
  private @Nullable VisibleDefinitions visible;
  private @Nullable ManagementUser user;
  private boolean administers;

  /** The virtual host is null if the path has none. */
  ManagementCall(ListenerContext node, WebRequest request, @Nullable String host) {
    this.node = node;
    this.request = request;
    this.host = host;
  }

  ListenerContext node() {
    return node;
  }

  WebRequest request() {
    return request;
  }

  ManagementUser user() {
    if (user == null) {
      user = new ManagementUser(node.broker(), request);
    }
    return user;
  }

  /** Lets an administrator use every virtual host for the rest of the request. */
  void administer() {
    administers = true;
  }

  /** The context for the resources of a virtual host, or of all if it is null. */
  RequestContext context(@Nullable String virtualHost) {
    return administers && virtualHost != null
        ? user().administering(virtualHost)
        : user().in(virtualHost);
  }

  /** Returns the users and permissions, with every change that was made before the call. */
  SecurityView security() {
    request.call(node.broker().catalog()::sync);
    return node.broker().view().security();
  }

  /** Returns the response, whose list of changes is empty if everything was so already. */
  AlterAccountsResponse alter(AlterAccountsRequest.Builder change) {
    return request.call(
        () -> node.broker().security().alterAccounts(request.context(), change.build()));
  }

  boolean hasHost() {
    return host != null;
  }

  String host() {
    return Objects.requireNonNull(host);
  }

  /** Returns the exchange that a parameter of the path names. */
  String exchange(String parameter) {
    String name = request.path(parameter);
    return name.equals(ResourceNames.DEFAULT_EXCHANGE) ? "" : name;
  }

  JsonFields body() {
    return new JsonFields(request.body().length == 0 ? object() : request.json(JsonNode.class), "");
  }

  /** The definitions at the time of the first call. */
  VisibleDefinitions visible() {
    if (visible == null) {
      visible = new VisibleDefinitions(this, host);
    }
    return visible;
  }

  DescribeClusterResponse cluster() {
    return request.call(() ->
        node.broker()
            .cluster()
            .describe(
                user().onCluster(UserTag.MONITORING, Operation.DESCRIBE),
                DescribeClusterRequest.getDefaultInstance()));
  }

  <T> T run(Function<GatewayClient, CompletableFuture<T>> operation) {
    return run(host(), operation);
  }

  /** Throws {@link GatewayException} if the operation fails. */
  <T> T run(String virtualHost, Function<GatewayClient, CompletableFuture<T>> operation) {
    GatewayClient client =
        clients.computeIfAbsent(
            virtualHost,
            _ -> await(node.component(Gateway.class).connect(context(virtualHost), virtualHost)));
    return await(operation.apply(client));
  }

  @Override
  public void close() {
    for (GatewayClient client : clients.values()) {
      var _ = client.close();
    }
  }

  private <T> T await(CompletableFuture<T> operation) {
    request.await(Futures.ended(operation));
    if (operation.isCompletedExceptionally()) {
      throw GatewayException.from(operation.exceptionNow());
    }
    return operation.join();
  }
}
