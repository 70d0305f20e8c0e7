package dev.funes.stomp.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.Broker;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.cluster.Catalog;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.HostAdmission;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.BindingRequest;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.security.Grantee;
import dev.funes.security.Operation;
import dev.funes.security.Principal;
import dev.funes.security.Resource;
import dev.funes.stomp.message.StompDestination;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the queue of a durable subscription. Each user has its own, because many clients number
 * their subscriptions from 0. A user that has none takes over that of a user who has lost access to
 * the virtual host. Thread-safe.
 *
 * <p>The author of the binding is the owner, and its argument is a hash of the owner, the id and
 * the destination. A stored binding without arguments is recognized by the name of its queue.
 */
final class DurableSubscription {
  private static final String ARGUMENT = "x-stomp-subscription";
  private static final String LOGIN = "x-stomp-login";

  private final GatewayCaller caller;
  private final Broker broker;
  private final String user;
  private final String id;
  private final StompDestination from;

  private record Owned(String owner, List<String> tokenGroups, Binding binding) {
    String queue() {
      return binding.getDestination();
    }
  }

  DurableSubscription(GatewayCaller caller, StompSubscriber.Options options) {
    this.caller = caller;
    this.broker = caller.broker();
    this.user = caller.context().principal().name();
    this.id = options.id();
    this.from = options.destination();
  }

  CompletableFuture<SubscriptionQueue> find() {
    Optional<SubscriptionQueue> known = own(broker.catalog().current());
    return known.isPresent()
        ? completedFuture(known.get())
        : broker
            .catalog()
            .sync()
            .thenApply(catalog -> own(catalog).orElseGet(() -> acquire(catalog)));
  }

  private Optional<SubscriptionQueue> own(Catalog catalog) {
    var marked = List.of(arguments(user, true), arguments(user, false));
    return Stream.concat(Stream.of(Map.<String, String>of()), marked.stream())
        .filter(arguments -> isBound(catalog, arguments))
        .map(arguments -> new SubscriptionQueue(queueOf(user), arguments, null))
        .findFirst()
        .or(() -> marked.stream().flatMap(arguments -> acquired(catalog, arguments)).findFirst());
  }

  private Stream<SubscriptionQueue> acquired(Catalog catalog, Map<String, String> arguments) {
    return ExchangeEntries.bindingsLike(catalog, exchangeTopic(), binding(arguments)).stream()
        .map(ExchangeEntries::binding)
        // Any AMQP client can give a binding these arguments.
        .filter(stored -> owner(stored).equals(Optional.of(user)))
        .map(
            stored -> new SubscriptionQueue(stored.getBinding().getDestination(), arguments, null));
  }

  private SubscriptionQueue acquire(Catalog catalog) {
    var arguments = arguments(user, caller.context().principal().hasStoredCredential());
    List<Owned> others = broker.nodeSecurity().isEmpty() ? List.of() : ofAllUsers(catalog);
    Set<String> inUse =
        others.stream().filter(this::canReturn).map(Owned::queue).collect(Collectors.toSet());
    for (Owned each : others) {
      if (!inUse.contains(each.queue()) && mayRead(each.queue())) {
        return new SubscriptionQueue(each.queue(), arguments, each.binding().getArgumentsMap());
      }
    }
    String name = queueOf(user);
    while (inUse.contains(name)) { // Another user has taken over this user's earlier queue.
      name = queueOf(name);
    }
    return new SubscriptionQueue(name, arguments, null);
  }

  private List<Owned> ofAllUsers(Catalog catalog) {
    return ExchangeEntries.bindingsFrom(catalog, exchangeTopic()).stream()
        .filter(entry -> entry.name().contains(SubscriptionQueue.PREFIX))
        .map(ExchangeEntries::binding)
        .filter(stored -> stored.getBinding().getRoutingKey().equals(from.key()))
        .flatMap(stored ->
            owner(stored)
                .map(owner ->
                    new Owned(owner, stored.getAuthor().getTokenGroupsList(), stored.getBinding()))
                .stream())
        .toList();
  }

  /** Empty unless the binding is that of a subscription with this id and destination. */
  private Optional<String> owner(StoredBinding stored) {
    Binding binding = stored.getBinding();
    String author = stored.getAuthor().getPrincipal();
    String owner = author.isEmpty() ? Principal.ANONYMOUS.name() : author;
    return binding.getArgumentsOrDefault(ARGUMENT, "").equals(hash(owner))
            || binding.getDestination().equals(queueOf(owner))
        ? Optional.of(owner)
        : Optional.empty();
  }

  private boolean canReturn(Owned subscription) {
    String owner = subscription.owner();
    if (owner.equals(Principal.ANONYMOUS.name())) {
      return broker.nodeSecurity().orElseThrow().tls().mode().acceptsPlaintext();
    }
    // The rules of a deleted user stay, and a certificate or token needs no user.
    boolean isDeleted =
        subscription.binding().containsArguments(LOGIN)
            && !broker.view().security().users().containsKey(owner);
    return !isDeleted
        && HostAdmission.admits(
            broker, Grantee.of(owner, subscription.tokenGroups()), caller.virtualHost());
  }

  private boolean mayRead(String queue) {
    return caller.allows(Operation.READ, Resource.group(caller.queueResource(queue)));
  }

  private boolean isBound(Catalog catalog, Map<String, String> arguments) {
    BindingRequest request =
        BindingRequest.newBuilder()
            .setExchange(from.exchange())
            .setBinding(binding(arguments))
            .build();
    return catalog.get(ExchangeEntries.key(caller.virtualHost(), request)) != null;
  }

  private Binding binding(Map<String, String> arguments) {
    return Binding.newBuilder()
        .setDestinationType(Binding.DestinationType.QUEUE)
        .setDestination(queueOf(user))
        .setRoutingKey(from.key())
        .putAllArguments(arguments)
        .build();
  }

  private Map<String, String> arguments(String owner, boolean hasPassword) {
    return hasPassword
        ? Map.of(ARGUMENT, hash(owner), LOGIN, "password")
        : Map.of(ARGUMENT, hash(owner));
  }

  private String exchangeTopic() {
    return caller.exchangeTopic(from.exchange());
  }

  private String queueOf(String creator) {
    return SubscriptionQueue.PREFIX + hash(creator);
  }

  private String hash(String creator) {
    // The names of stored queues were derived with this slash.
    boolean bare = from.type() == StompDestination.Type.EXCHANGE && from.key().isEmpty();
    String identity = String.join("\0", creator, id, from.text() + (bare ? "/" : ""));
    return UUID.nameUUIDFromBytes(identity.getBytes(UTF_8)).toString();
  }
}
