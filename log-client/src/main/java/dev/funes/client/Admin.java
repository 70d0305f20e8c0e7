package dev.funes.client;

import dev.funes.proto.v1.ClockServiceGrpc;
import dev.funes.proto.v1.ReadClockRequest;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Manages {@linkplain TopicAdminMethods topics}, {@linkplain GroupAdminMethods consumer groups} and
 * {@linkplain ClusterAdminMethods the cluster}. Thread-safe.
 *
 * <p>Every method blocks. A request that fails with a transient error, such as a leader election,
 * is retried on other nodes for up to {@link ClientConfig#requestTimeout()}, or for up to 3 seconds
 * if every address refuses the connection. Any method can throw {@link FunesException}; the method
 * descriptions list only the error codes specific to them.
 *
 * <p>Methods that change the cluster's nodes or placement return when the change is durable. The
 * cluster then moves data in the background, and {@link #describeCluster} reports the progress.
 */
public final class Admin extends ClusterAdminMethods implements AutoCloseable {
  private final NodeConnections connections;
  private final boolean ownsConnections;

  private Admin(NodeConnections connections, ClientConfig config, boolean ownsConnections) {
    super(new AdminParts(connections, config));
    this.connections = connections;
    this.ownsConnections = ownsConnections;
  }

  /** Creates an admin client. It connects on the first request. */
  public static Admin open(ClientConfig config) {
    return open(config, WaitListener.NONE);
  }

  /** Like {@link #open(ClientConfig)}, and reports what the client is waiting for. */
  public static Admin open(ClientConfig config, WaitListener waits) {
    return new Admin(new NodeConnections(config, System::nanoTime, waits), config, true);
  }

  /** Creates an admin client on the connections of a producer or consumer, which closes them. */
  static Admin over(NodeConnections connections, ClientConfig config) {
    return new Admin(connections, config, false);
  }

  /** Returns the calls for users, access rules and quotas. They use this client's connections. */
  public SecurityAdmin security() {
    return parts.security;
  }

  /** Returns the calls for roles. */
  public RoleAdmin roles() {
    return parts.roles;
  }

  /** Moves partitions between Raft groups. */
  public PartitionMoveAdmin partitionMoves() {
    return parts.partitionMoves;
  }

  /** Returns the operations on mirrored topics. */
  public MirrorAdmin mirrors() {
    return parts.mirrors;
  }

  /** Reads the rates and the lag of the cluster. */
  public ActivityAdmin activity() {
    return parts.activity;
  }

  /** Returns the latest committed record of a key; empty if it has none, or that is a tombstone. */
  public Optional<ConsumedRecord> get(String topic, byte[] key) {
    return get(KeyQuery.of(topic, key));
  }

  /**
   * Like {@link #get(String, byte[])}, for one partition or a past position. The first lookup in a
   * topic may scan all of it, in many requests.
   *
   * @throws FunesException OFFSET_OUT_OF_RANGE if the value at the position may have been removed;
   *     TIMEOUT if an open transaction hides a record of the key for too long; INVALID_ARGUMENT,
   *     also if the order of the key's records in several partitions is unknown; UNKNOWN_TOPIC or
   *     UNKNOWN_PARTITION
   */
  public Optional<ConsumedRecord> get(KeyQuery query) {
    return query.run(parts.lookups, parts.openTransactions);
  }

  /**
   * Returns the time by which the cluster expires data. Use it instead of this machine's clock to
   * compute what to trim or skip.
   */
  public Instant clusterTime() {
    return Instant.ofEpochMilli(
        parts
            .lookups
            .call(ClockServiceGrpc.getReadClockMethod(), ReadClockRequest.getDefaultInstance())
            .getExpiryTimeMillis());
  }

  /** Explains lag and unavailability, and checks the nodes. */
  public DiagnosticsAdmin diagnostics() {
    return parts.diagnostics;
  }

  /**
   * Computes what up to 50,000 changes would delete together, and makes none of them. It needs
   * DESCRIBE on what they name.
   *
   * @throws FunesException if a change is invalid, or names something that does not exist
   */
  public Impact assess(List<ProposedChange> changes) {
    return parts.impact.assess(changes);
  }

  /** Lists, describes and aborts transactions. */
  public TransactionAdmin transactions() {
    return parts.transactions;
  }

  /** Manages work queues and their dead letters. */
  public QueueAdmin queues() {
    return parts.queues;
  }

  /** Exports and applies definitions files. */
  public DefinitionsAdmin definitions() {
    return parts.definitions;
  }

  /** Manages exchanges and bindings. */
  public ExchangeAdmin exchanges() {
    return parts.exchanges;
  }

  /** Manages the policies of queues and exchanges. */
  public PolicyAdmin policies() {
    return parts.policies;
  }

  /** Lists and deletes the sessions of MQTT clients. */
  public SessionAdmin sessions() {
    return parts.sessions;
  }

  /** Lists and closes the connections of all clients. */
  public ConnectionAdmin clientConnections() {
    return parts.clientConnections;
  }

  /** Returns the operations of the schema registry. */
  public SchemaAdmin schemas() {
    return parts.schemas;
  }

  /** Closes the connections. Later requests fail with CLOSED. */
  @Override
  public void close() {
    if (ownsConnections) {
      connections.close();
    }
  }
}
