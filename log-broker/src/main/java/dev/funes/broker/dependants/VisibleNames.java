package dev.funes.broker.dependants;

import dev.funes.broker.Authorizer;
import dev.funes.broker.PrintableText;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.CatalogKey;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.AffectedReference;
import dev.funes.proto.v1.AffectedResource;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.Queue;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.Objects;

/** Names resources as clients do, and leaves out the names that the caller may not describe. */
public record VisibleNames(Authorizer authorizer, RequestContext context, ReferenceGraph graph) {
  private static final int TEXT_LENGTH_MAX = 600;

  public AffectedResource topic(String name) {
    return named("topic", Resource.topic(name), name, "");
  }

  public AffectedResource group(String name) {
    return named("group", Resource.group(name), name, "");
  }

  /** An internal queue stands for its exchange. */
  public AffectedResource queue(Queue queue) {
    return of(
        queue.getInternal()
            ? CatalogKind.EXCHANGE.key(queue.getTopic())
            : CatalogKind.QUEUE.key(queue.getName()));
  }

  /** Names a queue or an exchange. */
  public AffectedResource of(CatalogKey key) {
    if (key.kind() == CatalogKind.EXCHANGE) {
      Exchange exchange =
          Objects.requireNonNullElse(graph.exchange(key), Exchange.getDefaultInstance());
      return named(
          "exchange", Resource.topic(key.name()), exchange.getName(), exchange.getVirtualHost());
    }
    Queue queue = Objects.requireNonNullElse(graph.queue(key), Queue.getDefaultInstance());
    if (!authorizer.allows(context, Operation.DESCRIBE, Resource.topic(queue.getTopic()))) {
      return AffectedResource.newBuilder().setKind("queue").build();
    }
    String host = queue.getAttributesOrDefault(QueueAttributes.VIRTUAL_HOST, "");
    String name = queue.getAttributesOrDefault(QueueAttributes.DECLARED_NAME, "");
    boolean isDeclared = ResourceNames.queue(host, name).equals(key.name());
    return named(
        "queue",
        Resource.group(key.name()),
        isDeclared ? name : key.name(),
        isDeclared ? host : "");
  }

  public AffectedReference of(Reference reference) {
    AffectedResource source = of(reference.source());
    AffectedResource target = of(reference.target());
    return AffectedReference.newBuilder()
        .setSource(source)
        .setRelation(reference.relation().label())
        .setTarget(target)
        .setDescription(text(source) + " " + reference.relation().phrase() + " " + text(target))
        .build();
  }

  /** Such as "queue jobs in vhost shop", or "a queue". */
  public static String text(AffectedResource resource) {
    if (resource.getName().isEmpty()) {
      return (resource.getKind().equals("exchange") ? "an " : "a ") + resource.getKind();
    }
    String host =
        resource.getVirtualHost().isEmpty() ? "" : " in vhost " + resource.getVirtualHost();
    return PrintableText.of(resource.getKind() + " " + resource.getName() + host, TEXT_LENGTH_MAX);
  }

  private AffectedResource named(String kind, Resource resource, String name, String host) {
    var named = AffectedResource.newBuilder().setKind(kind);
    if (authorizer.allows(context, Operation.DESCRIBE, resource)) {
      named
          .setName(name)
          .setVirtualHost(host.equals(ResourceNames.DEFAULT_VIRTUAL_HOST) ? "" : host);
    }
    return named.build();
  }
}
