package dev.funes.broker.node;

import dev.funes.broker.Capacity;
import dev.funes.broker.queue.catalog.QueueDefinitions;
import dev.funes.broker.schema.SchemaOperations;
import dev.funes.broker.security.RoleOperations;
import dev.funes.broker.security.SecurityOperations;
import dev.funes.cluster.Catalog;
import dev.funes.replication.node.Replica;
import dev.funes.security.Roles;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;

/** Registers the capacities that are read from the metadata and from the node's load. */
final class BrokerCapacities {
  private BrokerCapacities() {}

  static void register(BrokerParts parts, MeterRegistry registry) {
    Replica replica = parts.replica;
    var metadata = replica.metadata();
    Capacity.PARTITIONS.register(
        registry, metadata.partitionsMax(), () -> replica.view().partitionCount());
    Capacity.CATALOG_BYTES.register(
        registry, Catalog.BYTES_MAX, () -> metadata.catalog().sizeBytes());
    Capacity.QUEUES.register(registry, Catalog.QUEUES_MAX, () -> metadata.catalog().queueCount());
    Capacity.TOPIC_QUEUES.register(
        registry,
        QueueDefinitions.QUEUES_PER_TOPIC_MAX,
        () ->
            replica.view().topics().stream()
                .mapToInt(topic -> parts.queueDefinitions.lookup().ofTopic(topic.topicId()).size())
                .max()
                .orElse(0));
    Capacity.USERS.register(
        registry, SecurityOperations.USERS_MAX, () -> replica.view().security().users().size());
    Capacity.PERMISSION_CHARS.register(
        registry,
        SecurityOperations.PERMISSION_CHARS_MAX,
        () -> replica.view().security().users().permissionChars());
    Capacity.ACCESS_RULES.register(
        registry, SecurityOperations.ACLS_MAX, () -> replica.view().security().acls().size());
    var limits = RoleOperations.LIMITS;
    Supplier<Roles> roles = () -> replica.view().security().roles();
    Capacity.ROLES.register(registry, limits.rolesMax(), () -> roles.get().size());
    Capacity.ROLE_RULES.register(registry, limits.rulesMax(), () -> roles.get().ruleCount());
    Capacity.ROLE_MEMBERS.register(registry, limits.membersMax(), () -> roles.get().memberCount());
    Capacity.QUOTAS.register(
        registry, SecurityOperations.QUOTAS_MAX, () -> replica.view().security().quotas().size());
    var heap = replica.heapBudget();
    heap.countConnections(parts.load::connections);
    Capacity.HEAP_BYTES.register(registry, heap.own().budgetBytes(), heap::usedBytes);
    Capacity.CONNECTIONS.register(registry, parts.limits.connectionsMax(), parts.load::connections);
    SchemaOperations.registerCapacity(registry, metadata::catalog);
    parts.classicGroups.registerCapacity(registry);
    parts.queues.registerCapacity(registry);
  }
}
