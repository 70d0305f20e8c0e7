package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.server.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes run in a JVM whose proxy refuses every connection, and excludes no host. */
@Tag("cluster")
class JvmProxyTest {
  @TempDir Path directory;

  @Test
  void nodesReachEachOtherWithoutTheProxy() throws Exception {
    ProxySelector original = ProxySelector.getDefault();
    try (FileCluster cluster = new FileCluster(directory, 3, "raft-groups: 1\n");
        RefusingProxy proxy = new RefusingProxy()) {
      List<NodeEndpoint> nodes = NodeConfig.load(cluster.config, 1).placement().nodes();
      ProxySelector.setDefault(proxy);
      cluster.start(1, 2, 3);

      inAnotherJvm(cluster, "cluster", "status", "--wait-healthy");
      cluster.stop(3);
      inAnotherJvm(cluster, "doctor"); // Makes the nodes probe the stopped one.

      for (NodeEndpoint node : nodes) {
        assertThat(proxy.askedPorts).doesNotContain(node.clientPort(), node.raftPort());
      }
      // A client in this JVM does use the proxy.
      assertThat(
              new Cli(nodes.getFirst().clientAddress())
                  .run("topic", "list", "--timeout=1s")
                  .exitCode())
          .isNotZero();
      assertThat(proxy.askedPorts).contains(nodes.getFirst().clientPort());
    } finally {
      ProxySelector.setDefault(original);
    }
  }

  private static void inAnotherJvm(FileCluster cluster, String... words) throws Exception {
    List<String> command = Cli.commandLine(words);
    command.addAll(List.of("--timeout", "2m", "--server", cluster.servers()));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = process.inputReader().readAllAsString();
    assertThat(process.waitFor())
        .as(output)
        .isIn(words[0].equals("doctor") ? List.of(0, 10) : List.of(0));
  }

  private static final class RefusingProxy extends ProxySelector implements AutoCloseable {
    final Set<Integer> askedPorts = ConcurrentHashMap.newKeySet();
    private final ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    RefusingProxy() throws IOException {
      Thread.ofPlatform().daemon().start(this::refuse);
    }

    private void refuse() {
      try {
        while (true) {
          port.accept().close();
        }
      } catch (IOException _) {
        // The test has closed the port.
      }
    }

    @Override
    public List<Proxy> select(URI target) {
      askedPorts.add(target.getPort());
      Proxy.Type type = target.getScheme().equals("socket") ? Proxy.Type.SOCKS : Proxy.Type.HTTP;
      return List.of(new Proxy(type, port.getLocalSocketAddress()));
    }

    @Override
    public void connectFailed(URI target, SocketAddress proxy, IOException failure) {}

    @Override
    public void close() throws IOException {
      port.close();
    }
  }
}
