package dev.funes.raft.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.SubmissionOutcome;
import dev.funes.raft.ratis.PurgeableFiles;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;

/** Nodes of one cluster in this JVM, on loopback, each with its directory. */
public final class TestCluster implements AutoCloseable {

  public static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Path directory;
  private final Placement placement;
  private final UnaryOperator<RaftSettings> adjust;
  private final Map<NodeId, RaftNode> nodes = new TreeMap<>();
  private final Map<NodeId, Map<RaftGroupId, ListState>> states = new ConcurrentHashMap<>();
  private final List<String> fatals = new CopyOnWriteArrayList<>();
  private final List<String> left = new CopyOnWriteArrayList<>();

  private boolean oneMetadataVoter;

  private TestCluster(Path directory, Placement placement, UnaryOperator<RaftSettings> adjust) {
    this.directory = directory;
    this.placement = placement;
    this.adjust = adjust;
  }

  /** Short elections and no balancing; {@code adjust} may change that. */
  public static TestCluster start(
      Path directory, int nodeCount, int dataRaftGroups, UnaryOperator<RaftSettings> adjust)
      throws IOException {
    TestCluster cluster =
        new TestCluster(
            directory,
            new Placement("test", endpoints(nodeCount), nodeCount, dataRaftGroups),
            adjust);
    for (NodeEndpoint node : cluster.placement.nodes()) {
      cluster.startNode(node.id());
    }
    return cluster;
  }

  public static TestCluster start(Path directory, int nodeCount) throws IOException {
    return start(directory, nodeCount, 1, settings -> settings);
  }

  /** Node 1 is the only voter of the metadata Raft group, and the others are its listeners. */
  public static TestCluster startWithOneMetadataVoter(Path directory, int nodeCount)
      throws IOException {
    TestCluster cluster =
        new TestCluster(
            directory, new Placement("test", endpoints(nodeCount), 1, 1), settings -> settings);
    cluster.oneMetadataVoter = true;
    for (NodeEndpoint node : cluster.placement.nodes()) {
      cluster.startNode(node.id());
    }
    return cluster;
  }

  /** One node of several, the others of which are never started. */
  public static TestCluster startOnly(Path directory, NodeId node, int nodeCount)
      throws IOException {
    TestCluster cluster =
        new TestCluster(
            directory,
            new Placement("test", endpoints(nodeCount), nodeCount, 1),
            settings -> settings);
    cluster.startNode(node);
    return cluster;
  }

  public RaftNode startNode(NodeId id) throws IOException {
    return startNode(id, /* starting= */ false);
  }

  /** See {@link RaftNode#markStarting}. */
  RaftNode startNode(NodeId id, boolean starting) throws IOException {
    Path home = directory.resolve("node-" + id);
    Files.createDirectories(home);
    RaftSettings settings =
        adjust.apply(
            RaftSettings.in(raftDirectory(id))
                .withElectionMillis(600, 1_200)
                .withSegmentBytes(RaftSettings.SEGMENT_BYTES_MIN)
                .withBalanceMillis(0));
    RaftNode node =
        RaftNode.start(
            settings,
            endpoint(id),
            () -> placement,
            (message, cause) -> fatals.add(message),
            group -> left.add("node " + id + ", raft group " + group));
    node.markStarting(starting);
    boolean started = false;
    try {
      for (RaftGroupId group : placement.raftGroupsOf(id)) {
        add(node, id, group, founders(group));
      }
      started = true;
    } finally {
      if (!started) {
        node.close();
      }
    }
    nodes.put(id, node);
    return node;
  }

  /** Starts a Raft group on a node that runs. */
  public void add(RaftNode node, NodeId id, RaftGroupId group, List<NodeEndpoint> founders)
      throws IOException {
    add(node, id, group, founders, 0);
  }

  /** As above, with a Raft log that takes that long to open. */
  public void add(
      RaftNode node, NodeId id, RaftGroupId group, List<NodeEndpoint> founders, long openingMillis)
      throws IOException {
    Path home = directory.resolve("node-" + id);
    ListState state = new ListState(home.resolve("checkpoint-" + group));
    state.openSlowly(openingMillis);
    states.computeIfAbsent(id, _ -> new ConcurrentHashMap<>()).put(group, state);
    try {
      int voters = oneMetadataVoter && group.isMetadata() ? 1 : founders.size();
      node.addRaftGroup(
              group, state, founders.subList(0, voters), founders.subList(voters, founders.size()))
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw e;
    }
  }

  private List<NodeEndpoint> founders(RaftGroupId group) {
    return placement.replicas(group).stream().map(this::endpoint).toList();
  }

  /** Returns the replicas that were notified of their removal. */
  List<String> left() {
    return List.copyOf(left);
  }

  public NodeEndpoint endpoint(NodeId id) {
    NodeEndpoint endpoint = placement.node(id);
    if (endpoint == null) {
      throw new IllegalArgumentException("node " + id + " is not in the cluster");
    }
    return endpoint;
  }

  public void stopNode(NodeId id) {
    RaftNode node = nodes.remove(id);
    if (node != null) {
      node.close();
    }
  }

  Path raftDirectory(NodeId id) {
    return directory.resolve("node-" + id).resolve("raft");
  }

  /** Where Ratis keeps the files of one Raft group. */
  public Path raftFiles(NodeId id, RaftGroupId group) {
    return raftDirectory(id).resolve(group.uuid(placement.clusterId()).toString());
  }

  /** The file of a Raft log that is written to. */
  public Path openRaftLog(NodeId id, RaftGroupId group) throws IOException {
    try (Stream<Path> files = Files.list(raftFiles(id, group).resolve("current"))) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("log_inprogress_"))
          .findFirst()
          .orElseThrow();
    }
  }

  /** The names of the files of a Raft log, oldest first. */
  public List<String> raftLogFiles(NodeId id, RaftGroupId group) throws IOException {
    try (Stream<Path> files = Files.list(raftFiles(id, group).resolve("current"))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("log_\\d+-\\d+|log_inprogress_\\d+"))
          .sorted(Comparator.comparingLong(TestCluster::firstIndex))
          .toList();
    }
  }

  /** The Raft index at which the oldest file of a Raft log starts. */
  public long firstKept(NodeId id, RaftGroupId group) throws IOException {
    return firstIndex(raftLogFiles(id, group).getFirst());
  }

  private static long firstIndex(String file) {
    return Long.parseLong(file.replaceAll("log_(inprogress_)?(\\d+).*", "$2"));
  }

  /** Checkpoints everything that a node has applied. */
  public void checkpoint(NodeId id, RaftGroupId group) throws Exception {
    long applied = node(id).status(group).appliedIndex();
    node(id).triggerCheckpoint(group).get(30, TimeUnit.SECONDS);
    await().atMost(PATIENCE).until(() -> state(id, group).latestCheckpoint().index() >= applied);
  }

  public long cachedBytes(NodeId node, RaftGroupId group) {
    return node(node).cachedBytes(group);
  }

  public PurgeableFiles purgeable(NodeId node, RaftGroupId group) {
    return node(node).local(group).purgeable();
  }

  /** The Ratis side of a replica. */
  public RaftServer.Division division(NodeId id, RaftGroupId group) {
    return node(id).local(group).division();
  }

  public RaftNode node(NodeId id) {
    RaftNode node = nodes.get(id);
    if (node == null) {
      throw new IllegalArgumentException("node " + id + " is down");
    }
    return node;
  }

  public ListState state(NodeId id, RaftGroupId group) {
    ListState state = states.getOrDefault(id, Map.of()).get(group);
    if (state == null) {
      throw new IllegalArgumentException("raft group " + group + " is not on node " + id);
    }
    return state;
  }

  public List<NodeId> up() {
    return new ArrayList<>(nodes.keySet());
  }

  /** Returns another running node. */
  public NodeId otherThan(NodeId node) {
    return up().stream().filter(id -> !id.equals(node)).findFirst().orElseThrow();
  }

  public Placement placement() {
    return placement;
  }

  public List<String> fatals() {
    return List.copyOf(fatals);
  }

  /** Commits a command, and returns the result of apply. */
  public String commit(RaftGroupId group, NodeId node, String command) throws Exception {
    SubmissionOutcome outcome =
        node(node)
            .submit(group, ByteBuffer.wrap(command.getBytes(UTF_8)))
            .get(30, TimeUnit.SECONDS);
    if (outcome instanceof SubmissionOutcome.Committed(ByteBuffer reply)) {
      return UTF_8.decode(reply).toString();
    }
    throw new AssertionError("expected it committed, was " + outcome);
  }

  /** Waits for a leader that accepts commands. */
  public NodeId awaitLeader(RaftGroupId group) {
    return await()
        .atMost(PATIENCE)
        .until(
            () ->
                up().stream().filter(id -> node(id).isLeaderReady(group)).findFirst().orElse(null),
            leader -> leader != null);
  }

  @Override
  public void close() {
    List.copyOf(nodes.values()).parallelStream().forEach(RaftNode::close);
    nodes.clear();
  }

  private static List<NodeEndpoint> endpoints(int count) throws IOException {
    List<Integer> ports = FreePorts.pick(2 * count);
    List<NodeEndpoint> endpoints = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      endpoints.add(
          new NodeEndpoint(
              new NodeId(id), "127.0.0.1", ports.get(2 * id - 2), ports.get(2 * id - 1)));
    }
    return endpoints;
  }
}
