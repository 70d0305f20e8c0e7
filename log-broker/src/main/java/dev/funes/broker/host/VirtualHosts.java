package dev.funes.broker.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.PrintableText;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.ClusterView;
import dev.funes.proto.v1.VirtualHost;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and writes the settings of virtual hosts in the catalog. It checks no permissions. */
public final class VirtualHosts {
  private static final int COUNT_MAX = 10_000;
  private static final int NAME_BYTES_MAX = 255;
  private static final int DESCRIPTION_CHARS_MAX = 1_000;
  private static final int TAGS_MAX = 10;
  private static final int TAG_CHARS_MAX = 64;
  private static final List<CatalogKind> RESOURCE_KINDS =
      List.of(CatalogKind.QUEUE, CatalogKind.EXCHANGE, CatalogKind.TAP);

  private VirtualHosts() {}

  /** Returns the defaults for a virtual host that is not stored. */
  public static VirtualHost get(Catalog catalog, String name) {
    CatalogEntry entry = catalog.get(CatalogKind.VIRTUAL_HOST, name);
    try {
      return entry == null
          ? VirtualHost.newBuilder().setName(name).build()
          : VirtualHost.parseFrom(entry.value());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the settings of virtual host " + name + " are corrupt", e);
    }
  }

  public static boolean isStored(Catalog catalog, String name) {
    return catalog.get(CatalogKind.VIRTUAL_HOST, name) != null;
  }

  /** The default virtual host, the stored ones, and those that a permission or resource names. */
  public static Set<String> names(ClusterView view, Catalog catalog) {
    Set<String> names = new TreeSet<>(Set.of(ResourceNames.DEFAULT_VIRTUAL_HOST));
    catalog.scan(CatalogKind.VIRTUAL_HOST, "").forEach(entry -> names.add(entry.name()));
    // The key of a policy starts with its virtual host, on a line of its own.
    catalog
        .scan(CatalogKind.POLICY, "")
        .forEach(entry -> names.add(entry.name().substring(0, entry.name().indexOf('\n'))));
    names.addAll(view.security().users().virtualHosts());
    for (CatalogKind kind : RESOURCE_KINDS) {
      catalog.scan(kind, "").stream()
          .filter(
              entry -> ResourceNames.isHashedName(entry.name())) // Others are in the default one.
          .map(HostResource::of)
          .filter(Objects::nonNull)
          .forEach(each -> names.add(each.virtualHost()));
    }
    return names;
  }

  /** True for one of the {@link #names}. */
  public static boolean exists(ClusterView view, Catalog catalog, String name) {
    return name.equals(ResourceNames.DEFAULT_VIRTUAL_HOST)
        || isStored(catalog, name)
        || catalog.hasPrefix(CatalogKind.POLICY, name + "\n")
        || view.security().users().virtualHosts().contains(name)
        || RESOURCE_KINDS.stream()
            .anyMatch(kind -> contents(catalog, kind, name).findAny().isPresent());
  }

  /** The queues, transient queues or exchanges that clients have declared in a virtual host. */
  public static Stream<CatalogEntry> contents(Catalog catalog, CatalogKind kind, String name) {
    String prefix =
        kind == CatalogKind.EXCHANGE
            ? ResourceNames.exchangePrefix(name)
            : ResourceNames.queuePrefix(name);
    return catalog
        .from(kind, prefix)
        .takeWhile(entry -> entry.name().startsWith(prefix))
        .filter(entry ->
            Stream.ofNullable(HostResource.of(entry))
                .anyMatch(found -> found.virtualHost().equals(name)));
  }

  /** Throws {@link BrokerException} if the settings exceed a limit. */
  public static void validate(VirtualHost host) {
    String problem = nameProblem("name", host.getName());
    if (problem == null) {
      problem =
          host.getDescription().length() > DESCRIPTION_CHARS_MAX
              ? "description must have at most %d characters".formatted(DESCRIPTION_CHARS_MAX)
              : tagsProblem(host.getTagsList());
    }
    if (problem != null) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "vhost",
              "vhost '%s': %s"
                  .formatted(PrintableText.of(host.getName(), NAME_BYTES_MAX), problem)));
    }
  }

  /** Stores and audits the settings, unless they are stored already. */
  public static CompletableFuture<Void> put(
      Broker broker, RequestContext context, VirtualHost host) {
    validate(host);
    Catalog catalog = broker.catalog().current();
    String name = host.getName();
    if (isStored(catalog, name) && get(catalog, name).equals(host)) {
      return CompletableFuture.completedFuture(null);
    }
    if (!isStored(catalog, name) && catalog.count(CatalogKind.VIRTUAL_HOST) >= COUNT_MAX) {
      throw new BrokerException(
          BrokerErrors.of(
                  ErrorCode.LIMIT_EXCEEDED,
                  "the cluster would have more than %d virtual hosts".formatted(COUNT_MAX))
              .withLimit(COUNT_MAX));
    }
    CatalogChange change =
        CatalogChange.NONE.put(
            CatalogKind.VIRTUAL_HOST.key(name), CatalogChange.ANY, host.toByteArray());
    return broker
        .catalog()
        .change(change)
        .thenRun(() ->
            broker
                .authorizer()
                .auditCall(
                    context, "PutVirtualHost", Operation.ALTER, Resource.CLUSTER, name, "ok"));
  }

  /** Returns why a name is invalid, or null. */
  public static @Nullable String nameProblem(String field, String name) {
    return name.isEmpty()
            || name.getBytes(UTF_8).length > NAME_BYTES_MAX
            || name.chars().anyMatch(Character::isISOControl)
        ? "%s must have 1 to %d bytes, and no control characters".formatted(field, NAME_BYTES_MAX)
        : null;
  }

  /** Returns why the tags of a virtual host or user are invalid, or null. */
  public static @Nullable String tagsProblem(List<String> tags) {
    return tags.size() > TAGS_MAX || tags.stream().anyMatch(tag -> tag.length() > TAG_CHARS_MAX)
        ? "tags must be at most %d, of at most %d characters each"
            .formatted(TAGS_MAX, TAG_CHARS_MAX)
        : null;
  }
}
