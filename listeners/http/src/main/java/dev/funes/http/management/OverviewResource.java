package dev.funes.http.management;

import static dev.funes.http.management.ManagementRoutes.object;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.cluster.BuildInfo;
import dev.funes.http.management.QueueRates.Measured;
import dev.funes.proto.v1.Node;
import dev.funes.security.UserTag;
import java.util.List;

/** Describes the cluster and its nodes. Totals cover what the principal may describe. */
record OverviewResource(QueueRates rates) {
  /** The release of RabbitMQ whose API this is. Clients choose their requests by it. */
  static final String API_VERSION = "4.2.5";

  void addTo(ManagementRoutes routes) {
    routes.item("overview", this::overview);
    routes.item("cluster-name", call -> object().put("name", clusterName(call)));
    routes.item("whoami", OverviewResource::whoAmI);
    routes.list(
        "nodes",
        call -> call.cluster().getNodesList().stream().map(OverviewResource::node).toList());
    routes.list("feature-flags", _ -> featureFlags());
    for (String path :
        List.of(
            "global-parameters",
            "parameters",
            "parameters/{component}",
            "parameters/{component}/{vhost}")) {
      routes.list(path, _ -> List.of());
    }
    // Funes has none, and rejects their creation.

  }

  static ObjectNode versions() {
    return object()
        .put("product_name", "Funes")
        .put("product_version", BuildInfo.versionOr("0.0.0"))
        .put("rabbitmq_version", API_VERSION);
  }

  static String nodeName(int id) {
    return "funes@" + id;
  }

  private ObjectNode overview(ManagementCall call) {
    VisibleDefinitions visible = call.visible();
    List<Measured> queues = rates.measure(call, visible.queues());
    ObjectNode json =
        versions()
            .put("management_version", API_VERSION)
            .put("cluster_name", clusterName(call))
            .put("node", nodeName(call.node().broker().topology().report().getNodeId()))
            .put("rates_mode", "basic")
            .put("disable_stats", false);
    json.putObject("object_totals")
        .put("queues", queues.size() + visible.transientQueues().size())
        .put("exchanges", visible.exchanges().size())
        .put(
            "consumers",
            queues.stream().mapToLong(each -> each.summary().getConsumerCount()).sum());
    json.set("queue_totals", QueueJson.depth(queues));
    json.putObject("message_stats");
    QueueRates.putStats(json, queues);
    return json;
  }

  private static ObjectNode whoAmI(ManagementCall call) {
    ManagementUser user = call.user();
    List<String> tags = call.node().broker().view().security().account(user.name()).tags();
    return object()
        .put("name", user.name())
        .putPOJO(
            "tags",
            tags.isEmpty() && user.isAdministrator()
                ? List.of(UserTag.ADMINISTRATOR.text())
                : tags);
  }

  /** Clients require the figures of the Erlang runtime too. They are 0. */
  private static ObjectNode node(Node node) {
    ObjectNode json =
        object()
            .put("name", nodeName(node.getAddress().getNodeId()))
            .put("type", "disc")
            .put("running", node.getReachable())
            .put("os_pid", "0")
            .put("rates_mode", "basic")
            .put("being_drained", false)
            .put("rabbitmq_version", API_VERSION);
    List.of("run_queue", "processors", "fd_total", "proc_total").forEach(name -> json.put(name, 0));
    List.of("enabled_plugins", "applications", "partitions").forEach(json::putArray);
    return json.put("uptime", node.getUptimeMillis())
        .put("mem_alarm", false)
        .put("mem_used", node.getHeapUsedBytes())
        .put("mem_limit", node.getHeapMaxBytes())
        .put("disk_free", node.getDataBytesFree())
        .put("disk_free_limit", node.getDiskReserveBytes())
        .put("disk_free_alarm", node.getDiskShort());
  }

  private static List<ObjectNode> featureFlags() {
    return List.of(
        flag("quorum_queue", "Every stored queue is replicated"),
        flag("stream_queue", "Streams for AMQP and STOMP clients"));
  }

  private static ObjectNode flag(String name, String description) {
    return object()
        .put("name", name)
        .put("state", "enabled")
        .put("desc", description)
        .put("doc_url", "")
        .put("stability", "stable")
        .put("provided_by", "funes");
  }

  private static String clusterName(ManagementCall call) {
    return call.node().broker().view().placement().clusterId();
  }
}
