package dev.funes.broker.share;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogResult;
import dev.funes.proto.v1.DescribeGroupRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The share groups in the catalog. It does no authorization. Thread-safe. */
public final class ShareGroupStore {
  public static final int GROUPS_MAX = 10_000;
  private static final int ATTEMPTS_MAX = 5;

  private final Broker broker;

  public ShareGroupStore(Broker broker) {
    this.broker = broker;
  }

  /** Reads this node's copy of the catalog. */
  public ShareGroup cached(String id) {
    return read(broker.catalog().current(), id);
  }

  public static ShareGroup read(Catalog catalog, String id) {
    return decode(id, catalog.get(CatalogKind.SHARE_GROUP, id));
  }

  public List<String> ids() {
    return stored().stream().filter(ShareGroup::exists).map(ShareGroup::id).toList();
  }

  /** Returns the existing groups and the ids that have only configs. */
  public List<ShareGroup> stored() {
    return broker.catalog().current().scan(CatalogKind.SHARE_GROUP, "").stream()
        .map(entry -> decode(entry.name(), entry))
        .toList();
  }

  public CompletableFuture<ShareGroup> current(String id) {
    return broker.catalog().sync().thenApply(_ -> cached(id));
  }

  /** Creates the group, or restarts its retention time. Fails if a consumer group has its name. */
  public CompletableFuture<Void> create(RequestContext context, String id) {
    ShareGroup known = cached(id);
    if (known.exists()) {
      return known.idle() == null
          ? CompletableFuture.completedFuture(null)
          : update(id, group -> group.withExists(true));
    }
    return isConsumerGroup(context, id)
        .thenCompose(taken -> {
          if (taken) {
            throw new BrokerException(
                BrokerErrors.of(
                    ErrorCode.UNKNOWN_GROUP,
                    id + " is a consumer group, not a share group; use another group.id"));
          }
          return update(id, group -> group.withExists(true));
        });
  }

  public CompletableFuture<Boolean> isConsumerGroup(RequestContext context, String id) {
    return broker
        .groups()
        .describe(context, DescribeGroupRequest.newBuilder().setGroup(id).build())
        .handle((_, failure) -> {
          if (failure != null && BrokerErrors.from(failure).code() != ErrorCode.UNKNOWN_GROUP) {
            throw new CompletionException(failure);
          }
          return failure == null;
        });
  }

  /** Changes a group atomically. The function may run more than once. */
  public CompletableFuture<Void> update(String id, UnaryOperator<ShareGroup> change) {
    return update(id, change, 1);
  }

  private CompletableFuture<Void> update(String id, UnaryOperator<ShareGroup> change, int attempt) {
    return broker
        .catalog()
        .sync()
        .thenCompose(_ -> broker.catalog().change(step(broker.catalog().current(), id, change)))
        .thenCompose(result -> {
          if (result instanceof CatalogResult.Changed) {
            return CompletableFuture.completedFuture(null);
          }
          if (attempt == ATTEMPTS_MAX) {
            throw new BrokerException(
                BrokerErrors.unavailable("other requests are changing the group"));
          }
          return update(id, change, attempt + 1);
        });
  }

  /** Returns a change that fails unless the group is still as in this catalog. */
  public static CatalogChange step(Catalog catalog, String id, UnaryOperator<ShareGroup> change) {
    CatalogKey key = CatalogKind.SHARE_GROUP.key(id);
    long version = catalog.versionOf(key);
    ShareGroup changed = change.apply(decode(id, catalog.get(key)));
    if (changed.equals(ShareGroup.absent(id))) {
      return CatalogChange.NONE.delete(key, version);
    }
    if (version == CatalogChange.ABSENT && catalog.count(CatalogKind.SHARE_GROUP) >= GROUPS_MAX) {
      throw new BrokerException(
          BrokerErrors.of(
              ErrorCode.LIMIT_EXCEEDED, "a cluster has at most " + GROUPS_MAX + " share groups"));
    }
    return CatalogChange.NONE.put(key, version, changed.encode().getBytes(StandardCharsets.UTF_8));
  }

  public static ShareGroup decode(String id, @Nullable CatalogEntry entry) {
    return entry == null
        ? ShareGroup.absent(id)
        : ShareGroup.decode(id, new String(entry.value(), StandardCharsets.UTF_8));
  }
}
