package dev.funes.server.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.cluster.RaftGroupId;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeInternals;
import dev.funes.server.security.SecureNodes;
import dev.funes.time.HostClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ConditionFactory;

/** Nodes with TLS and one data Raft group, whose wall clocks a test sets. */
final class ClockedNodes implements AutoCloseable {
  final Admin admin;
  final ClientConfig client;
  final SecureNodes files;

  private final String security;
  private final int count;
  private final Duration hold;
  private final Map<Integer, Duration> errors = new ConcurrentHashMap<>();
  private final Map<Integer, FunesNode> running = new TreeMap<>();
  private final List<String> fatal = new CopyOnWriteArrayList<>();

  ClockedNodes(Path directory, int count, Duration hold, String... securityKeys)
      throws IOException {
    this.security = SecureNodes.security(securityKeys);
    this.files = new SecureNodes(directory, count);
    this.count = count;
    this.hold = hold;
    for (int id = 1; id <= count; id++) {
      start(id, 0);
    }
    client = files.admin();
    SecureNodes.awaitHealthy(client);
    admin = Admin.open(client);
  }

  static ConditionFactory eventually() {
    return await().atMost(Duration.ofSeconds(90)).ignoreExceptions();
  }

  FunesNode node(int id) {
    return running.get(id);
  }

  void setError(int id, Duration error) {
    errors.put(id, error);
  }

  void setAllErrors(Duration error) {
    for (int id = 1; id <= count; id++) {
      setError(id, error);
    }
  }

  void stop(int id) {
    NodeInternals.closeAtOnce(running.remove(id));
  }

  void start(int id) throws IOException {
    start(id, 1_000);
  }

  private void start(int id, int contactMillis) throws IOException {
    HostClock host =
        new HostClock() {
          @Override
          public long wallMicros() {
            return SYSTEM.wallMicros() + errors.getOrDefault(id, Duration.ZERO).toMillis() * 1_000;
          }

          @Override
          public long monotonicMicros() {
            return SYSTEM.monotonicMicros();
          }
        };
    running.put(
        id,
        NodeInternals.start(
            files.config(id, count, security + "clock-hold-millis: " + hold.toMillis()),
            (why, _) -> fatal.add(why),
            contactMillis,
            host));
  }

  void makeLeader(int id) {
    eventually().untilAsserted(() -> admin.transferLeader(1, id));
    eventually().until(() -> node(id).replica().dataGroup(new RaftGroupId(1)).leads());
  }

  double gauge(int id, String name) {
    return NodeInternals.broker(node(id)).metrics().registry().get("funes." + name).gauge().value();
  }

  @Override
  public void close() {
    admin.close();
    running.values().parallelStream().forEach(NodeInternals::closeAtOnce);
    assertThat(fatal).isEmpty();
  }
}
