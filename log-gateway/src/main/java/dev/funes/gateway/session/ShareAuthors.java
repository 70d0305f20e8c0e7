package dev.funes.gateway.session;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.forward.ForwardContext;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.proto.v1.StoredShareMember;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Lists the users of a shared subscription's members in its binding, which then matches while any
 * of them may read. A join adds its user, and the sweep replaces those that have left or have lost
 * a permission. Thread-safe.
 */
record ShareAuthors(ForwardContext node, ShareMembers members) {
  private static final int AUTHORS_MAX = 100;

  /** Authors with many token groups must not make the binding too large to store. */
  private static final int AUTHORS_BYTES_MAX = CatalogChange.VALUE_BYTES_MAX / 2;

  /** Clients with one user, address and set of groups nearly always have the same rules. */
  private record Origin(String user, String host, List<String> tokenGroups) {
    static Origin of(Author author) {
      return new Origin(author.getPrincipal(), author.getHost(), author.getTokenGroupsList());
    }
  }

  /** Returns the member with its author, if the cluster checks permissions. */
  static StoredShareMember identified(
      StoredShareMember member, GatewayCaller caller, String queue, String bindingKey) {
    if (caller.broker().nodeSecurity().isEmpty()) {
      return member;
    }
    StoredBinding binding =
        StoredBinding.newBuilder()
            .setSourceTopic(caller.exchangeTopic(TopicSession.EXCHANGE))
            .setBinding(
                Binding.newBuilder()
                    .setDestinationType(Binding.DestinationType.QUEUE)
                    .setResource(queue)
                    .setRoutingKey(bindingKey))
            .build();
    return member.toBuilder()
        .setAuthor(caller.author())
        .setBinding(ExchangeEntries.key(binding).name())
        .build();
  }

  /** Call it once the binding exists. */
  CompletableFuture<Void> add(StoredShareMember member) {
    if (!member.hasAuthor()) {
      return completedFuture(null);
    }
    return BrokerCalls.retryIdempotent(() -> {
      CatalogEntry entry = node.routes().catalog().get(CatalogKind.BINDING, member.getBinding());
      if (entry == null) {
        return completedFuture(null);
      }
      List<Author> authors = new ArrayList<>(ExchangeEntries.binding(entry).getMembersList());
      authors.add(member.getAuthor());
      return store(entry, authors);
    });
  }

  /** Fails if a member was added meanwhile, which the rows that were read may lack. */
  CompletableFuture<Void> refresh(String queue) {
    if (node.broker().nodeSecurity().isEmpty()) {
      return completedFuture(null);
    }
    Catalog before = node.routes().catalog();
    return members
        .list(queue)
        .thenCompose(all -> {
          List<StoredShareMember> known =
              all.stream().filter(StoredShareMember::hasAuthor).toList();
          CatalogEntry entry =
              known.isEmpty()
                  ? null
                  : before.get(CatalogKind.BINDING, known.getFirst().getBinding());
          return entry == null
              ? completedFuture(null)
              : store(entry, known.stream().map(StoredShareMember::getAuthor).toList());
        });
  }

  /** While no member may read, the list stays, so that restored rules apply at once. */
  private CompletableFuture<Void> store(CatalogEntry entry, List<Author> candidates) {
    StoredBinding binding = ExchangeEntries.binding(entry);
    List<Author> wanted = chosen(binding, candidates);
    List<Author> listed = chosen(binding, binding.getMembersList());
    if (wanted.isEmpty() || origins(wanted).equals(origins(listed))) {
      return completedFuture(null);
    }
    byte[] value = binding.toBuilder().clearMembers().addAllMembers(wanted).build().toByteArray();
    return node.definitions().change(CatalogChange.NONE.put(entry.key(), entry.version(), value));
  }

  /** Chooses one allowed author for each origin. A further user goes before a further address. */
  private List<Author> chosen(StoredBinding binding, List<Author> candidates) {
    Set<Origin> origins = new HashSet<>();
    Set<String> users = new HashSet<>();
    List<Author> chosen = new ArrayList<>();
    List<Author> further = new ArrayList<>();
    Comparator<Author> order =
        Comparator.comparing(Author::getPrincipal).thenComparing(Author::getHost);
    for (Author each : candidates.stream().sorted(order).toList()) {
      if (!origins.contains(Origin.of(each))
          && node.dispatcher().authors().allowsMember(each, binding)) {
        origins.add(Origin.of(each));
        (users.add(each.getPrincipal()) ? chosen : further).add(each);
      }
    }
    chosen.addAll(further);
    int count = 0;
    for (int bytes = 0; count < Math.min(chosen.size(), AUTHORS_MAX); count++) {
      bytes += chosen.get(count).getSerializedSize();
      if (bytes > AUTHORS_BYTES_MAX) {
        break;
      }
    }
    return chosen.subList(0, count);
  }

  private static Set<Origin> origins(List<Author> authors) {
    return authors.stream().map(Origin::of).collect(Collectors.toSet());
  }
}
