package dev.funes.raft.paths;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.raft.PathFailure;
import dev.funes.raft.PeerPort;
import dev.funes.raft.RemoteLinks;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Probes real sockets on the loopback interface. */
class SocketChecksTest {
  private static final NodeId PEER = new NodeId(2);
  private static final int PATIENT_MILLIS = 60_000;

  private final List<ServerSocket> listeners = new ArrayList<>();
  private final List<Socket> accepted = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile int entriesPort;
  private final PathEcho echo = new PathEcho("c", PEER, _ -> report());

  private interface Server {
    void serve(Socket socket) throws IOException;
  }

  @AfterEach
  void close() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
    for (Socket socket : accepted) {
      socket.close();
    }
    threads.close();
  }

  @Test
  void learnsTheEntriesPortInACallAndThenProbesAllThreePorts() throws IOException {
    entriesPort = listen(this::echo);
    PeerChecks.Result result = check(listen(this::echo), listen(this::echo), 0, entriesPort);

    assertThat(result.outcomes().values()).hasSize(3).containsOnly(ProbeOutcome.ECHOED);
    assertThat(result.report()).isEqualTo(report());
  }

  @Test
  void sendsNothingUntilItKnowsTheEntriesPort() throws IOException {
    List<Integer> firstBytes = new CopyOnWriteArrayList<>();
    Server silent = socket -> firstBytes.add(socket.getInputStream().read());
    PeerState state = record(check(listen(silent), listen(silent), 0, 0));

    await().untilAsserted(() -> assertThat(firstBytes).containsExactly(-1, -1));
    assertThat(state.hasBrokenPath()).isFalse();
    assertThat(state.serves()).isFalse();
  }

  @Test
  void followsARestartedNodeToItsNewEntriesPort() throws IOException {
    entriesPort = listen(this::echo);
    PeerState state =
        record(check(listen(this::echo), listen(this::echo), closedPort(), entriesPort));

    assertThat(state.hasBrokenPath()).isFalse();
    assertThat(state.entriesPort).isEqualTo(entriesPort);
  }

  @Test
  void aRefusalIsABrokenPathOnlyIfTheNodeRuns() throws IOException {
    entriesPort = listen(this::echo);
    PeerState running = record(check(listen(this::echo), closedPort(), entriesPort, entriesPort));
    assertThat(running.brokenPorts()).containsExactly(PeerPort.RAFT_PORT);

    PeerState stopped = record(check(closedPort(), closedPort(), closedPort(), 0));
    assertThat(stopped.hasBrokenPath()).isFalse();
    assertThat(stopped.entriesPort).isZero();
  }

  @Test
  void tellsLostLargePacketsFromAPausedProcess() throws IOException {
    Server greetsOnly =
        socket ->
            socket
                .getOutputStream()
                .write(
                    echo.open().received(ByteBuffer.wrap(socket.getInputStream().readNBytes(15))));

    assertThat(probe("c", listen(greetsOnly), PortProbe.STEP_MILLIS_MAX))
        .isEqualTo(ProbeOutcome.LARGE_PACKETS_LOST);
    assertThat(probe("c", listen(_ -> {}), 100)).isEqualTo(ProbeOutcome.SILENT);
  }

  @Test
  void aSilentPortIsBrokenAfterThreeChecksUnlessTheWholeNodeIsPaused() {
    entriesPort = 3;
    var silent = Map.of(PeerPort.PORT, ProbeOutcome.SILENT);
    PeerState running = record(new PeerChecks.Result(silent, 3, report()));
    PeerState paused = record(new PeerChecks.Result(silent, 3, null));
    for (int i = 0; i < 2; i++) {
      assertThat(running.hasBrokenPath()).isFalse();
      running.record(new PeerChecks.Result(silent, 3, report()));
      paused.record(new PeerChecks.Result(silent, 3, null));
    }

    assertThat(running.failureOf(PeerPort.PORT)).isEqualTo(PathFailure.NO_DATA);
    assertThat(paused.hasBrokenPath()).isFalse();
  }

  @Test
  void neitherAnotherClusterNorAnotherProgramCountsAsTheNode() throws IOException {
    Server web = socket -> socket.getOutputStream().write(new byte[] {'H', 'T', 'T', 'P'});

    assertThat(probe("other", listen(this::echo), PATIENT_MILLIS))
        .isEqualTo(ProbeOutcome.INCONCLUSIVE);
    assertThat(probe("c", listen(web), PATIENT_MILLIS)).isEqualTo(ProbeOutcome.INCONCLUSIVE);
  }

  @Test
  void theEchoIsNoLargerThanThePayloadAndHasALimit() {
    PathEcho.Exchange exchange = echo.open();
    byte[] response = {};
    for (byte each : PathEcho.greeting("c", PEER, false, 3_000)) {
      assertThat(response).isEmpty();
      response = exchange.received(ByteBuffer.wrap(new byte[] {each}));
    }
    assertThat(response).isNotEmpty();
    assertThat(exchange.received(ByteBuffer.allocate(2_999))).isEmpty();
    assertThat(exchange.received(ByteBuffer.allocate(1))).hasSize(3_000);
    assertThat(exchange.isOver()).isTrue();

    PathEcho.Exchange tooLarge = echo.open();
    byte[] greeting = PathEcho.greeting("c", PEER, false, PathEcho.PAYLOAD_BYTES_MAX + 1);
    assertThat(tooLarge.received(ByteBuffer.wrap(greeting))).isEmpty();
    assertThat(tooLarge.isOver()).isTrue();
  }

  private PathReport report() {
    return new PathReport(
        true,
        true,
        entriesPort,
        Map.of(new NodeId(3), Set.of(PeerPort.PORT, PeerPort.ENTRIES_PORT)),
        Set.of(new NodeId(NodeEndpoint.ID_MAX)),
        Set.of(new NodeId(3)));
  }

  private void echo(Socket socket) throws IOException {
    try (socket) {
      if (socket.getInputStream().read() >= 0) {
        echo.serve(socket);
      }
    }
  }

  private static ProbeOutcome probe(String cluster, int port, int millisMax) {
    return new PortProbe(cluster, millisMax)
        .echo(new NodeEndpoint(PEER, "127.0.0.1", port, 1), port, false, _ -> {});
  }

  private PeerChecks.Result check(
      int port, int raftPort, int knownEntriesPort, int namedEntriesPort) {
    RemoteLinks remote =
        (_, _) -> CompletableFuture.completedFuture(new RemoteLinks.Reach(true, namedEntriesPort));
    var request =
        new PeerChecks.Request(
            new NodeEndpoint(PEER, "127.0.0.1", port, raftPort), knownEntriesPort, false);
    return new SocketChecks(new PortProbe("c", PATIENT_MILLIS), remote, threads)
        .start(request, _ -> {})
        .join();
  }

  private static PeerState record(PeerChecks.Result result) {
    PeerState state = new PeerState(new NodeEndpoint(PEER, "127.0.0.1", 1, 2));
    state.entriesPort = result.entriesPort();
    state.record(result);
    return state;
  }

  private static int closedPort() throws IOException {
    return FreePorts.pick(1).getFirst();
  }

  private int listen(Server server) throws IOException {
    ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    listeners.add(listener);
    threads.execute(() -> {
      while (!listener.isClosed()) {
        try {
          Socket socket = listener.accept();
          accepted.add(socket);
          server.serve(socket);
        } catch (IOException _) {
          // The probe or the test has ended.
        }
      }
    });
    return listener.getLocalPort();
  }
}
