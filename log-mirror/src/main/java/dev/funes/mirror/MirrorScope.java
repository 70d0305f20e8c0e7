package dev.funes.mirror;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The two sides of a migration, and what the user has selected on the source.
 *
 * @param registry null if no schemas are selected
 */
public record MirrorScope(
    KafkaSource source,
    @Nullable RegistrySource registry,
    MirrorTarget target,
    TopicSelection topics,
    Predicate<String> excludedGroups,
    AccessRuleCopier.Selection rules)
    implements AutoCloseable {
  AccessRuleCopier ruleCopier(TopicInventory inventory) {
    return new AccessRuleCopier(
        source, target, rules, name -> topics.selects(name) || inventory.isCopied(name));
  }

  /** Closes the source and its registry. */
  @Override
  public void close() {
    try (registry) {
      source.close();
    }
  }
}
