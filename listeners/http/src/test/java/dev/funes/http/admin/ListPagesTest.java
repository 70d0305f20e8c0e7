package dev.funes.http.admin;

import static dev.funes.http.admin.Api.rows;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Message;
import dev.funes.broker.ActivitySample;
import dev.funes.broker.Broker;
import dev.funes.broker.ListEntry;
import dev.funes.broker.ListenerContext;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.http.TestHttp;
import dev.funes.http.management.ManagementRoutes;
import dev.funes.http.transport.HttpLimits;
import dev.funes.http.transport.NodeProbe;
import dev.funes.http.transport.TestServer;
import dev.funes.http.web.HttpRoute;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.http.HttpClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares pages with whole lists, and counts the descriptions that the routes get from the broker.
 */
@Tag("cluster")
class ListPagesTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http");

  private static final int COUNT = 12;

  /** The type of each message that the broker has returned. */
  private static final List<String> DESCRIBED = new CopyOnWriteArrayList<>();

  private static TestServer server;
  private static Api api;

  @BeforeAll
  static void fill() throws IOException {
    String file =
        section("queues", "{name: q#, amqp: {durable: true}}")
            + section("exchanges", "{name: x#, type: direct}")
            + section(
                "bindings",
                "{exchange: x10, queue: q10, routing-key: k#}, {exchange: x10, queue: q#}")
            + section("access-rules", "{principal: u#, topic: t, allow: [read]}")
            + "topics: [{name: wide, partitions: 12}]";
    try (Admin admin = admin()) {
      admin.definitions().apply(admin.definitions().plan("f", file.getBytes(UTF_8), false));
    }
    Api plain = new Api(TestHttp.of(CLUSTER, 1));
    for (int i = 10; i < 10 + COUNT; i++) {
      plain.commit("g" + i, "q" + i, 0);
      plain.http().post("/subjects/s" + i + "/versions", "{\"schema\": \"\\\"int\\\"\"}").ok();
    }
    plain.post("/topics/q17/records", "{}");
    ListenerContext node = NodeProbe.of(CLUSTER);
    var counting =
        new ListenerContext(
            (Broker) counting(Broker.class, node.broker()),
            node.executor(),
            node.timer(),
            node.clock(),
            node.components());
    server =
        new TestServer(
            CLUSTER,
            HttpLimits.DEFAULTS,
            Stream.concat(AdminRoutes.of(counting).stream(), ManagementRoutes.of(counting).stream())
                .toArray(HttpRoute[]::new));
    api =
        new Api(
            new TestHttp(
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
                "http://" + server.address,
                List.of()));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @ParameterizedTest
  @CsvSource({
    "/queues?order=asc, queues, name, QueueSummary",
    "/queues?order=desc&search=Q1, queues, name, QueueSummary",
    "/topics?search=q, topics, name, TopicActivity",
    "/topics/wide/partitions?order=asc, partitions, partition, Partition",
    "/groups?order=desc, groups, name, GroupActivity",
    "/exchanges?search=x, exchanges, name, ExchangeSummary",
    "/exchanges/x10?search=, bindings, routingKey, Binding",
    "/subjects?order=desc, subjects, name, Subject",
    "/access-rules?search=, rules, principal, AclRule"
  })
  void aPageDescribesOnlyItsOwnObjects(String path, String list, String field, String type) {
    JsonNode all = api.get(path);

    Api.eventually()
        .untilAsserted(() -> {
          DESCRIBED.clear();
          JsonNode page = api.get(path + "&offset=3&limit=2");
          assertThat(rows(page.get(list), field))
              .isEqualTo(rows(all.get(list), field).subList(3, 5));
          assertThat(page.path("total")).isEqualTo(all.path("total"));
          assertThat(DESCRIBED).filteredOn(type::equals).hasSize(2);
        });
    assertThat(api.get(path + "&offset=2147483647").get(list)).isEmpty();
  }

  @Test
  void theFullestQueuesAreFoundInTheSample() {
    Api.eventually()
        .untilAsserted(() -> {
          DESCRIBED.clear();
          assertThat(
                  rows(
                      api.get("/queues?sort=ready&order=desc&sampled=true&limit=2").get("queues"),
                      "name",
                      "ready"))
              .containsExactly("q17 1", "q10 0");
          assertThat(DESCRIBED).filteredOn("QueueSummary"::equals).hasSize(2);
        });
  }

  @Test
  void aTopicReadsOnlyItsOwnGroups() {
    Api.eventually()
        .untilAsserted(() -> {
          DESCRIBED.clear();
          assertThat(rows(api.get("/topics/q17").get("groups"), "group")).containsExactly("g17");
          assertThat(DESCRIBED).containsOnlyOnce("TopicActivity", "GroupActivity", "GroupSummary");
        });
  }

  @Test
  void theManagementApiDescribesOnlyThePage() {
    DESCRIBED.clear();

    JsonNode page =
        api.http()
            .get("/api/queues?page=2&page_size=2&name=q1&sort_reverse=true&disable_stats=true")
            .ok();
    api.http().get("/api/definitions").ok();

    assertThat(rows(page.get("items"), "name", "messages")).containsExactly("q17 1", "q16 0");
    assertThat(Api.row(page, "total_count", "filtered_count", "page_count")).isEqualTo("12 10 5");
    assertThat(DESCRIBED).filteredOn("QueueSummary"::equals).hasSize(2);
  }

  @Test
  void bindingsAreSearchedAndPagedAcrossDestinations() {
    JsonNode found = api.get("/exchanges/x10?search=K2");

    assertThat(rows(found.get("bindings"), "routingKey")).containsExactly("k20", "k21");
    assertThat(Api.row(found, "bindingCount", "matchingBindingCount")).isEqualTo("24 2");
    assertThat(
            rows(
                api.get("/exchanges/x10?offset=11&limit=3").get("bindings"),
                "destination",
                "routingKey"))
        .containsExactly("q10 k20", "q10 k21", "q11 ");
    try (Admin admin = admin()) {
      assertThat(admin.exchanges().describeWithAllBindings("/", "x10").bindings()).hasSize(24);
    }
  }

  private static Admin admin() {
    return Admin.open(ClientConfig.builder().servers(CLUSTER.addresses()).build());
  }

  private static String section(String key, String entry) {
    return IntStream.range(10, 10 + COUNT)
        .mapToObj(i -> entry.replace("#", Integer.toString(i)))
        .collect(Collectors.joining(", ", key + ": [", "]\n"));
  }

  private static Object counting(Class<?> type, Object target) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (_, method, arguments) -> {
          Object result = method.invoke(target, arguments);
          return method.getReturnType().getName().endsWith("Api")
              ? counting(method.getReturnType(), result)
              : counted(result);
        });
  }

  private static Object counted(Object result) {
    return switch (result) {
      case CompletableFuture<?> later -> later.thenApply(ListPagesTest::counted);
      case ActivitySample sample -> counting(ActivitySample.class, sample);
      case List<?> items -> items.stream().map(ListPagesTest::counted).toList();
      case ListEntry<?> entry -> new ListEntry<>(entry.name(), () -> counted(entry.describe()));
      case Message message -> {
        DESCRIBED.add(message.getClass().getSimpleName());
        message.getAllFields().values().forEach(ListPagesTest::counted);
        yield message;
      }
      case null, default -> result;
    };
  }
}
