package dev.funes.broker.schema;

import dev.funes.cluster.FeatureLevel;
import java.util.function.ObjIntConsumer;

/**
 * What the feature level lets a change store.
 *
 * @param check throws {@code BrokerException}, which names the feature, unless a level is reached
 */
record RegistryLevel(int current, ObjIntConsumer<String> check) {
  /** Whether {@link FeatureLevel#SCHEMA_IMPORTS} is reached. */
  boolean reached() {
    return current >= FeatureLevel.SCHEMA_IMPORTS;
  }

  void requireIf(boolean used, String feature) {
    requireIf(used, feature, FeatureLevel.SCHEMA_IMPORTS);
  }

  void requireIf(boolean used, String feature, int level) {
    if (used) {
      check.accept(feature, level);
    }
  }
}
