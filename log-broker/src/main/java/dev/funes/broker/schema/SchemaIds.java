package dev.funes.broker.schema;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.proto.v1.SkipSchemaIdsRequest;
import dev.funes.proto.v1.SkipSchemaIdsResponse;
import dev.funes.proto.v1.StoredRegistry;
import java.util.List;

/**
 * Assigns and skips schema ids. A registry that replaces a lost one skips the ids which that one
 * may have assigned, because serializers cache schemas by id.
 */
public final class SchemaIds {
  static final int SKIPPED_MAX = 20_000_000;

  private SchemaIds() {}

  /** Throws {@link BrokerException} if no id is left. */
  static int next(StoredRegistry root) {
    if (root.getLastId() == Integer.MAX_VALUE) {
      throw new BrokerException(
          BrokerErrors.overLimit(
              ErrorCode.LIMIT_EXCEEDED,
              "id",
              "the registry has used all schema ids up to " + Integer.MAX_VALUE,
              Integer.MAX_VALUE));
    }
    return root.getLastId() + 1;
  }

  /** Skips ids in a catalog that no node serves. */
  public static Catalog skip(Catalog catalog, int count) {
    if (count == 0) {
      return catalog;
    }
    CatalogEntry old = catalog.get(RegistrySnapshot.ROOT);
    long version = catalog.version() + 1;
    byte[] root = skipped(new RegistrySnapshot(catalog), count).toByteArray();
    long id = old == null ? version : old.id();
    return catalog
        .with(new CatalogEntry(RegistrySnapshot.ROOT, id, version, 0, false, List.of(), root))
        .withVersion(version);
  }

  static RegistryPlan<SkipSchemaIdsResponse> skip(
      SkipSchemaIdsRequest request, RegistrySnapshot registry) {
    int count = request.getCount();
    if (count < 1 || count > SKIPPED_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "count", "count must be from 1 to %d, was %d".formatted(SKIPPED_MAX, count)));
    }
    return new RegistryPlan<>(
        CatalogChange.NONE, skipped(registry, count), SkipSchemaIdsResponse.getDefaultInstance());
  }

  /** A registry without ids left is better than a restore that fails, or an id that repeats. */
  private static StoredRegistry skipped(RegistrySnapshot registry, int count) {
    StoredRegistry root = registry.root();
    return root.toBuilder()
        .setLastId(Math.clamp((long) root.getLastId() + count, 0, Integer.MAX_VALUE))
        .build();
  }
}
