package dev.funes.time;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Nodes with simulated clocks, which compare them once a second. */
final class SimulatedNodes {
  private static final long START_MICROS = 1_800_000_000_000_000L;
  private static final long ROUND_TRIP_MICROS = 2_000;

  final List<Node> nodes;
  private long trueMicros = START_MICROS;

  final class Node implements HostClock {
    long errorMicros;
    long monotonicOffset = -START_MICROS;
    boolean isCutOff;
    boolean lacksClusterTime;
    ClusterClock clock;
    TimeState stored;

    @Override
    public long wallMicros() {
      return trueMicros + errorMicros;
    }

    @Override
    public long monotonicMicros() {
      return trueMicros + monotonicOffset;
    }

    void setError(Duration error) {
      errorMicros = error.toMillis() * 1_000;
    }

    void start() {
      clock = new ClusterClock(this, stored, ClusterClock.HOLD);
      round();
    }

    void stop() {
      TimeState state = clock.reading().cluster();
      stored = state == null ? stored : state;
      clock = null;
    }

    void round() {
      List<PeerSample> samples = new ArrayList<>();
      for (Node peer : nodes) {
        if (!peer.equals(this) && peer.clock != null && !isCutOff && !peer.isCutOff) {
          ClockReading reading =
              peer.lacksClusterTime
                  ? new ClockReading(peer.wallMicros(), null)
                  : peer.clock.reading();
          long now = monotonicMicros();
          samples.add(
              new PeerSample(reading, now - ROUND_TRIP_MICROS / 2, now + ROUND_TRIP_MICROS / 2));
        }
      }
      clock.update(samples, nodes.size(), true);
    }

    /** How far timestamps are ahead of the true time. */
    Duration stampError() {
      return Duration.ofMillis(clock.millis() - trueMillis());
    }

    Duration expiryError() {
      return Duration.ofMillis(clock.expiryMillis() - trueMillis());
    }
  }

  SimulatedNodes(int count) {
    nodes = IntStream.range(0, count).mapToObj(_ -> new Node()).toList();
  }

  static SimulatedNodes started(int count) {
    SimulatedNodes cluster = new SimulatedNodes(count);
    cluster.startAll();
    return cluster;
  }

  Node node(int id) {
    return nodes.get(id - 1);
  }

  long trueMillis() {
    return trueMicros / 1_000;
  }

  void startAll() {
    nodes.forEach(Node::start);
    run(Duration.ofSeconds(1));
  }

  List<Node> running() {
    return nodes.stream().filter(node -> node.clock != null).toList();
  }

  void run(Duration time) {
    for (long second = 0; second < time.toSeconds(); second++) {
      pass(Duration.ofSeconds(1));
      running().forEach(Node::round);
    }
  }

  /** Lets time pass without any round, as when all processes are stopped or frozen. */
  void pass(Duration time) {
    trueMicros += time.toMillis() * 1_000;
  }

  /** Lets time pass while the monotonic clocks stand still. */
  void suspend(Duration time) {
    pass(time);
    nodes.forEach(node -> node.monotonicOffset -= time.toMillis() * 1_000);
  }
}
