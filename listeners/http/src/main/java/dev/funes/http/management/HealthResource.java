package dev.funes.http.management;

import static dev.funes.http.management.ManagementRoutes.object;

import dev.funes.broker.ListenerAddress;
import dev.funes.gateway.GatewayException;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.RaftGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** The health checks. Each returns its problems, and any problem makes the status 503. */
final class HealthResource {
  private static final String CHECKS = "health/checks/";

  private HealthResource() {}

  static void addTo(ManagementRoutes routes) {
    for (String path :
        List.of(
            CHECKS + "is-in-service",
            CHECKS + "ready-to-serve-clients",
            CHECKS + "virtual-hosts",
            "aliveness-test/{vhost}",
            "healthchecks/node")) {
      add(
          routes,
          path,
          call -> call.request().await(call.node().broker().metrics().readiness()).reasons());
    }
    add(routes, CHECKS + "alarms", call -> alarms(call.cluster(), false));
    add(routes, CHECKS + "local-alarms", call -> alarms(call.cluster(), true));
    add(routes, CHECKS + "node-is-quorum-critical", call -> criticalGroups(call.cluster()));
    add(routes, CHECKS + "port-listener/{port}", HealthResource::missingPort);
    add(routes, CHECKS + "protocol-listener/{protocols}", HealthResource::missingProtocols);
  }

  private static void add(
      ManagementRoutes routes, String path, Function<ManagementCall, List<String>> check) {
    routes.add(
        "GET",
        path,
        call -> {
          List<String> problems = check.apply(call);
          return problems.isEmpty()
              ? WebResponse.json(object().put("status", "ok"))
              : WebResponse.json(
                  503, object().put("status", "failed").put("reason", String.join("; ", problems)));
        });
  }

  static List<String> alarms(DescribeClusterResponse cluster, boolean localOnly) {
    return cluster.getNodesList().stream()
        .filter(Node::getDiskShort)
        .map(node -> node.getAddress().getNodeId())
        .filter(id -> !localOnly || id == cluster.getNodeId())
        .map(id -> "node " + id + " is low on disk space")
        .toList();
  }

  /** As in RabbitMQ, a cluster of one node passes. */
  static List<String> criticalGroups(DescribeClusterResponse cluster) {
    List<Integer> others =
        cluster.getNodesList().stream()
            .filter(Node::getReachable)
            .map(node -> node.getAddress().getNodeId())
            .filter(id -> id != cluster.getNodeId())
            .toList();
    List<String> problems = new ArrayList<>();
    for (RaftGroup group : cluster.getRaftGroupsList()) {
      List<Integer> voters =
          group.getVotersCount() > 0 ? group.getVotersList() : group.getWishedList();
      if (cluster.getNodesCount() > 1
          && voters.contains(cluster.getNodeId())
          && voters.stream().filter(others::contains).count() <= voters.size() / 2) {
        problems.add("Raft group " + group.getRaftGroup() + " has no majority without this node");
      }
    }
    return problems;
  }

  private static List<String> missingPort(ManagementCall call) {
    long port = WebRequest.number("port", call.request().path("port"), 1, 65_535);
    return call.node().components().stream()
            .anyMatch(each -> each instanceof ListenerAddress address && address.port() == port)
        ? List.of()
        : List.of("no listener has the port " + port);
  }

  private static List<String> missingProtocols(ManagementCall call) {
    return Stream.of(call.request().path("protocols").toLowerCase(Locale.ROOT).split(",", -1))
        .filter(name -> call.node().address(name.replaceAll("^web-|0-?9-?1$", "")).isEmpty())
        .map(name -> "no listener has the protocol " + GatewayException.shown(name))
        .toList();
  }
}
