package dev.funes.cluster;

import org.jspecify.annotations.Nullable;

/**
 * The feature levels of a cluster. A node stops at a Raft log entry that it cannot read, so a new
 * command or stored format belongs to a level and is used only once {@link
 * ClusterView#featureLevel()} has reached it. The proposer checks the level; applying an entry
 * never does.
 */
public final class FeatureLevel {
  /** The level of a cluster that was never upgraded, and of a node that reports none. */
  public static final int BASE = 0;

  /** Adds the commands behind Kafka's consumer groups, topic configs and added partitions. */
  public static final int KAFKA = 1;

  /** Adds users, access rules, quotas and the owners of producer ids. */
  public static final int SECURITY = 2;

  /** Adds log compaction: rewritten segments, and checkpoints that list their generations. */
  public static final int COMPACTION = 3;

  /** Adds transactions. The same level as {@link #COMPACTION}. */
  public static final int TRANSACTIONS = 3;

  /** Adds the catalog and the rows of queues. */
  public static final int QUEUES = 4;

  /** Adds access keys, and the stored sessions and retained messages of subscribers. */
  public static final int PROTOCOLS = 4;

  /** Adds the schema registry, and topics that have a schema. */
  public static final int SCHEMAS = 4;

  /** Adds new Raft groups, stored placement, metadata listeners, tiered storage and backups. */
  public static final int GROWTH = 5;

  /** Adds the unique cluster id that backups and tier namespaces carry. */
  public static final int CLUSTER_ID = 6;

  /** Adds stored counts of dropped records, by reason. */
  public static final int DROP_COUNTS = 6;

  /** Adds the author to declarations that forward messages. */
  public static final int FORWARDING_AUTHORS = 6;

  /** Adds the eviction of idle entries from tables that have a fixed capacity. */
  public static final int IDLE_EVICTION = 6;

  /** Adds the claims of queue names on topics. */
  public static final int TOPIC_CLAIMS = 6;

  /** Adds batches above 4 MiB, and batches that expand beyond 16 MiB. */
  public static final int LARGE_BATCHES = 7;

  /**
   * Adds what Kafka allows beyond the native API: negative committed offsets, commits for
   * partitions that a member does not own, deleting unused offsets of a running classic group, and
   * any segment size and age.
   */
  public static final int KAFKA_RANGES = 7;

  /**
   * Adds rules for MQTT topics, members of shared subscriptions, and retained messages in parts.
   */
  public static final int MQTT_TOPICS = 7;

  /** Adds the modes of the schema registry, large schemas, metadata and default message types. */
  public static final int SCHEMA_IMPORTS = 7;

  /** Adds exchanges that route by a consistent hash. */
  public static final int HASH_EXCHANGES = 7;

  /** Adds priorities, overflow policies, byte limits, long delays and large windows to queues. */
  public static final int QUEUE_POLICIES = 7;

  /** Adds leases that the receipts of earlier deliveries can settle. */
  public static final int SHARED_LEASES = 7;

  /** Adds SNS subscriptions that exist without their queue. */
  public static final int DETACHED_SUBSCRIBERS = 7;

  /** Adds leases that are stored in the same Raft entry as their records. */
  public static final int LEASES_WITH_APPENDS = 8;

  /** Adds queues that are placed on the node that creates them. */
  public static final int LOCAL_QUEUES = 8;

  /** Adds mirrors, their appends with gaps, and copied group offsets. */
  public static final int MIRRORS = 9;

  /** Adds the variable {@code key_json} to the filters of queues. */
  public static final int KEY_FILTERS = 10;

  /** Adds copies that keep the age of their records. */
  public static final int COPIED_AGES = 10;

  /** Adds the stored origins of promoted topics. */
  public static final int PROMOTIONS = 10;

  /** Adds running groups that change between Kafka's classic and consumer protocols. */
  public static final int GROUP_MIGRATION = 10;

  /** Adds imported Avro schemas with invalid names, and Protobuf indexes that count map entries. */
  public static final int CONFLUENT_SCHEMAS = 10;

  /** Adds leases that do not count as deliveries when they expire. */
  public static final int TRANSFER_LEASES = 10;

  /** Adds Raft entries that carry the records of several appends once. */
  public static final int SHARED_RECORDS = 11;

  /** Adds stored argument tables, and RabbitMQ's handling of poison messages in quorum queues. */
  public static final int DECLARED_ARGUMENTS = 11;

  /** Adds the earlier delays of a queue, so that a change spares the records that it has. */
  public static final int EARLIER_DELAYS = 11;

  /** Adds the removal of settled queue records from the middle of a log. */
  public static final int SETTLED_REMOVAL = 11;

  /** Adds policies and operator policies. */
  public static final int POLICIES = 11;

  /** Adds records that wait in the topic of an exchange, and are routed when they are due. */
  public static final int SCHEDULED_MESSAGES = 11;

  /** Adds the users of a shared subscription's members to its binding. */
  public static final int SHARE_AUTHORS = 11;

  /** Adds RabbitMQ's password hashes, tags and permissions, and stored virtual hosts. */
  public static final int RABBIT_ACCOUNTS = 11;

  /** Adds moves of partitions between Raft groups. */
  public static final int PARTITION_MOVES = 12;

  /** Adds the stored choice between the meanings of a filter, schema or subject. */
  public static final int STORED_SEMANTICS = 13;

  /** Adds MQTT and STOMP sessions in virtual hosts other than the default one. */
  public static final int SESSION_HOSTS = 13;

  /** Adds the messages that are saved for persistent sessions before retention removes them. */
  public static final int SAVED_MESSAGES = 13;

  /** Adds imported declarations and permissions that do not depend on their importer. */
  public static final int LASTING_IMPORTS = 13;

  /** Adds queues that do not count nacks as failed deliveries, and delayed retries. */
  public static final int DELAYED_RETRIES = 13;

  /** Adds Kafka producers whose first stored batch has a sequence above 0. */
  public static final int RESUMED_SEQUENCES = 13;

  /** Adds the catalog entries of deleted topics whose partitions may still exist. */
  public static final int DELETED_TOPICS = 13;

  /** Adds queues of the type {@code stream}. */
  public static final int STREAMS = 14;

  /** Each node deletes the unused queues that it leads. */
  public static final int SWEEPS_BY_LEADERS = 14;

  /** Adds queues in which the records of a key stay with one consumer, as JMS groups do. */
  public static final int MESSAGE_GROUPS = 14;

  /** Nodes reject objects beyond their heap budget, of which they only warn below this level. */
  public static final int HEAP_BUDGET = 14;

  /** Nodes reject peers that do not say which cluster they belong to. */
  public static final int IDENTIFIED_PEERS = 15;

  /** A leader uploads segments only to a store in which most replicas have their marks. */
  public static final int STORE_MARKS = 15;

  /** State that grows with traffic shares the heap that a node's objects leave. */
  public static final int SHARED_HEAP = 15;

  /** Adds settlements in transactions, and the extension of a transaction's timeout. */
  public static final int QUEUE_TRANSACTIONS = 16;

  /** Adds consumers of queues that have a selector. */
  public static final int QUEUE_SELECTORS = 16;

  /** Adds the command that puts a stuck move behind the others. */
  public static final int DEFERRED_MOVES = 17;

  /** The metadata records which topics have been given more partitions. */
  public static final int GROWN_TOPICS = 17;

  /** Adds the records that a queue has passed over, and queues in which keys take turns. */
  public static final int PASSED_RECORDS = 18;

  /** A queue delivers a record alone in its last attempts. */
  public static final int LAST_ATTEMPTS = 18;

  /** A new classic queue applies the arguments for delayed retries. */
  public static final int CLASSIC_RETRIES = 18;

  /** Adds topics and queues that store a resent message once. */
  public static final int DEDUPLICATION = 18;

  /** Adds the removal of single messages from a queue. */
  public static final int MESSAGE_REMOVAL = 18;

  /** Adds the console sessions of single sign-on, which all nodes share. */
  public static final int CONSOLE_SESSIONS = 18;

  /** Adds the delivery rate of a queue. */
  public static final int DELIVERY_RATES = 18;

  /** Adds the list of the records that a queue has leased. */
  public static final int LEASE_LISTS = 18;

  /** Adds the staging topics of large commits, which any node must be able to relay. */
  public static final int STAGED_COMMITS = 18;

  /** Adds the stored time at which a queue first delivered a record. */
  public static final int FIRST_DELIVERIES = 18;

  /** Adds topics and queues that are protected against deletion. */
  public static final int PROTECTION = 18;

  /** Adds Kafka's group configs for timeouts, intervals and record locks. */
  public static final int GROUP_TIMEOUTS = 18;

  /** Adds the topic configs of Kafka 4.4, and the dead-letter topics of share groups. */
  public static final int KAFKA_4_4 = 18;

  /** Adds roles, and the token groups of authors. */
  public static final int ROLES = 18;

  /** Adds the command with which a member stages offsets of partitions that no member holds. */
  public static final int UNOWNED_OFFSETS = 18;

  /** Adds the restore of the state of queues, and of deduplication ids. */
  public static final int RESTORED_STATE = 19;

  /** The lowest level at which a node serves: that of the previous release. */
  public static final int OLDEST = 18;

  /** The highest level that this build supports. */
  public static final int SUPPORTED = 19;

  private FeatureLevel() {}

  /** Returns why a node cannot join a cluster that is at a level, or null if it can. */
  public static @Nullable String problem(NodeId node, int supported, int level) {
    return supported >= level
        ? null
        : "node %s supports only feature level %d, but the cluster is at level %d; upgrade the node first"
            .formatted(node, supported, level);
  }
}
