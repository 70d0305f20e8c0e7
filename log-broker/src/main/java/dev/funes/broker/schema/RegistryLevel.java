package dev.funes.broker.schema;

import dev.funes.broker.BrokerException;
import dev.funes.cluster.FeatureLevel;
import java.util.function.Consumer;

/**
 * Whether a change may store what {@link FeatureLevel#SCHEMA_IMPORTS} adds.
 *
 * @param check throws {@link BrokerException}, which names the feature, if it may not
 */
record RegistryLevel(boolean reached, Consumer<String> check) {
  void requireIf(boolean used, String feature) {
    if (used) {
      check.accept(feature);
    }
  }
}
