package dev.funes.broker.schema;

import dev.funes.cluster.CatalogChange;
import dev.funes.proto.v1.StoredRegistry;

/**
 * A change of the registry, which takes effect only if the registry has not changed since.
 *
 * @param change without steps if the request changes nothing
 * @param root the root entry after the change
 */
record RegistryPlan<R>(CatalogChange change, StoredRegistry root, R response) {}
