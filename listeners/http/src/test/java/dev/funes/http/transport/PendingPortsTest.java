package dev.funes.http.transport;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.PendingPorts;
import dev.funes.cluster.HostPort;
import dev.funes.server.testing.FunesCluster;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts listeners a second time on a running node, with ports that the test opens. */
@Tag("cluster")
class PendingPortsTest {

  private static final String HOST = "127.0.0.1";

  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("http");

  private final PendingPorts ports = new PendingPorts();

  @ParameterizedTest
  @ValueSource(strings = {"http", "amqp", "aws", "mqtt", "stomp"})
  void aListenerRefusesConnectionsUntilThePortsOpen(String name) throws IOException {
    int port = FreePorts.pick(1).getFirst();
    var address =
        new ListenerAddress(name, List.of(HOST), port, new HostPort(HOST, port), List.of());
    try (Listener.Running _ = start(name, context().with(address))) {
      assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
          .isInstanceOf(ConnectException.class);

      ports.openAll();

      new Socket(InetAddress.getLoopbackAddress(), port).close();
    }
  }

  /** The node's own listener holds the port, so the attempt to bind it fails. */
  @Test
  void theClientPortIsBoundWithTheOthers() throws IOException {
    try (Listener.Running _ = start("grpc", context())) {
      assertThatThrownBy(ports::openAll).isInstanceOf(IOException.class);
    }
  }

  private static Listener.Running start(String name, ListenerContext context) throws IOException {
    return StreamSupport.stream(Listener.installed().spliterator(), false)
        .filter(listener -> listener.name().equals(name))
        .findFirst()
        .orElseThrow()
        .start(context)
        .orElseThrow();
  }

  private ListenerContext context() {
    ListenerContext node = NodeProbe.of(CLUSTER);
    Stream<Object> others =
        node.components().stream()
            .filter(each -> !(each instanceof PendingPorts || each instanceof ListenerAddress));
    return new ListenerContext(
            node.broker(), node.executor(), node.timer(), node.clock(), others.toList())
        .with(ports);
  }
}
