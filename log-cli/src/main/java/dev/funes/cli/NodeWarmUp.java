package dev.funes.cli;

import dev.funes.broker.Listener;
import dev.funes.cli.common.StandardStreams;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.FunesException;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.testing.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/**
 * Training run for the JVM startup cache of a node, run by {@code funes cache rebuild}. It starts
 * three nodes in this process as {@code funes server} does, then produces and consumes for a few
 * seconds so that the JVM can record the loaded classes and the profiles of hot methods.
 */
final class NodeWarmUp {
  private static final int NODES = 3;
  private static final int PARTITIONS = 6;

  /** Each gets a port on every node, and a topic with its name. */
  private static final List<String> LISTENERS = List.of("kafka", "amqp", "mqtt", "aws");

  /** Replaces the default timeout, because an installation often keeps the machine busy. */
  private static final Duration REQUEST_MAX = Duration.ofSeconds(60);

  private static final Duration START_MAX = Duration.ofMinutes(2);

  /** The run takes less than a minute on two slow CPU cores. */
  private static final Duration TOTAL_MAX = Duration.ofMinutes(5);

  /** Each load runs its code path a few hundred times, enough for the JIT to compile it. */
  private static final List<String> LOADS =
      List.of(
          "produce large --records 300000",
          "produce small --records 200000 --record-size 100 --linger 5ms --compression none",
          "e2e --records 500 --one-at-a-time",
          "produce small --records 20000 --rate 10000");

  private NodeWarmUp() {}

  /**
   * The arguments are {@code server}, for which {@code bin/funes} gives the flags of a node, and a
   * directory for the nodes' data. Exits with 0 on success.
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    Thread.ofPlatform().daemon().name("deadline").start(NodeWarmUp::haltAtDeadline);
    Path data = Path.of(args[1]);
    List<Integer> ports = FreePorts.pick((2 + LISTENERS.size()) * NODES);
    Path config = data.resolve("cluster.yaml");
    Files.writeString(config, yaml(data, ports));
    for (int node = 1; node <= NODES; node++) {
      startNode(config, node);
    }
    load(servers(ports));
    for (Listener listener : Listener.installed()) {
      if (LISTENERS.contains(listener.name())) {
        listener.warmUp(listenerServers(ports, listener.name()), listener.name());
      }
    }
    // Exiting closes the nodes, as in a normal shutdown.
    System.exit(0);
  }

  /** Enforces the deadline. Otherwise a stalled node would block the loads, and so the rebuild. */
  private static void haltAtDeadline() {
    try {
      Thread.sleep(TOTAL_MAX);
    } catch (InterruptedException e) {
      return;
    }
    System.err.println("the warm-up did not finish within " + TOTAL_MAX.toMinutes() + " minutes");
    Runtime.getRuntime().halt(1);
  }

  private static void startNode(Path config, int node) {
    String[] args = {"server", "--config", config.toString(), "--node", Integer.toString(node)};
    Thread.ofPlatform().daemon().name("node-" + node).start(() -> run(args));
  }

  private static void run(String[] args) {
    StandardStreams streams =
        new StandardStreams(new ByteArrayInputStream(new byte[0]), OutputStream.nullOutputStream());
    int exitCode = FunesCommandLine.create(args, streams).execute(args);
    if (exitCode != 0) {
      Runtime.getRuntime().halt(exitCode);
    }
  }

  private static void load(String servers) throws InterruptedException {
    awaitCluster(ClientConfig.builder().servers(servers).build());
    ClientConfig client =
        ClientConfig.builder().servers(servers).requestTimeout(REQUEST_MAX).build();
    createTopics(client);
    FeatureWarmUp.run(client);
    CountDownLatch end = new CountDownLatch(1);
    Thread reader = Thread.ofPlatform().daemon().start(() -> read(client, end));
    String options =
        " --warm-up 0s -f json --timeout %ds --server %s"
            .formatted(REQUEST_MAX.toSeconds(), servers);
    for (String load : LOADS) {
      run(("perf " + load + options).split(" ", -1));
    }
    end.countDown();
    reader.join(REQUEST_MAX.toMillis());
  }

  /**
   * Waits until the nodes are up and have elected a leader. It repeats a read, because a change
   * that times out may still take effect, and would then be rejected in every later attempt.
   */
  private static void awaitCluster(ClientConfig client) throws InterruptedException {
    long deadline = System.nanoTime() + START_MAX.toNanos();
    while (true) {
      try (Admin admin = Admin.open(client)) {
        var _ = admin.listTopics();
        return;
      } catch (FunesException e) {
        if (System.nanoTime() > deadline) {
          throw e;
        }
        Thread.sleep(50);
      }
    }
  }

  private static void createTopics(ClientConfig client) {
    try (Admin admin = Admin.open(client)) {
      admin.createTopic("small", PARTITIONS, TopicSettings.DEFAULTS);
      admin.createTopic("large", PARTITIONS, TopicSettings.DEFAULTS);
      LISTENERS.forEach(name -> admin.createTopic(name, PARTITIONS, TopicSettings.DEFAULTS));
    }
  }

  private static void read(ClientConfig config, CountDownLatch end) {
    try (Consumer consumer = Consumer.open(config, "warm-up")) {
      List<TopicPartition> partitions = new ArrayList<>(consumer.partitions("small"));
      partitions.addAll(consumer.partitions("large"));
      consumer.assign(partitions);
      int polls = 0;
      while (end.getCount() > 0) {
        consumer.poll(Duration.ofMillis(100));
        if (++polls % 50 == 0) {
          consumer.commit();
        }
      }
    }
  }

  private static String yaml(Path data, List<Integer> ports) {
    StringBuilder yaml = new StringBuilder("cluster: warm-up\ndata: " + data + "/{id}\nnodes:\n");
    for (int i = 0; i < NODES; i++) {
      yaml.append(
          "  - {id: %d, host: 127.0.0.1, port: %d, raft-port: %d"
              .formatted(i + 1, ports.get(2 * i), ports.get(2 * i + 1)));
      for (String name : LISTENERS) {
        yaml.append(", %s-port: %d".formatted(name, listenerPorts(ports, name).get(i)));
      }
      yaml.append("}\n");
    }
    return yaml.toString();
  }

  private static List<Integer> listenerPorts(List<Integer> ports, String listener) {
    int first = (2 + LISTENERS.indexOf(listener)) * NODES;
    return ports.subList(first, first + NODES);
  }

  private static String listenerServers(List<Integer> ports, String listener) {
    return listenerPorts(ports, listener).stream()
        .map(port -> "127.0.0.1:" + port)
        .collect(Collectors.joining(","));
  }

  private static String servers(List<Integer> ports) {
    List<String> servers = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      servers.add("127.0.0.1:" + ports.get(2 * i));
    }
    return String.join(",", servers);
  }
}
