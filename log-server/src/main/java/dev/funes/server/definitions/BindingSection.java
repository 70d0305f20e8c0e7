package dev.funes.server.definitions;

import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ExchangeEntries;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.broker.host.HostIntent;
import dev.funes.cluster.CatalogKind;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.Binding.DestinationType;
import dev.funes.proto.v1.BindingRequest;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import dev.funes.server.config.ConfigSection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The bindings of a file. All keys of a binding identify it, except for the types of its arguments:
 * entries that differ only in those are variants of one binding. A binding without types stands for
 * all variants.
 */
final class BindingSection extends Section<BindingRequest> {
  private final ExchangeSection exchanges;
  private final QueueSection queues;

  /** The topics of the exchanges that the file binds. */
  private final Set<String> sources = new HashSet<>();

  BindingSection(ClusterAccess cluster, Plan plan, ExchangeSection exchanges, QueueSection queues) {
    super("binding", cluster, plan);
    this.exchanges = exchanges;
    this.queues = queues;
  }

  @Override
  Stream<BindingRequest> load() {
    return visible(cluster.bindings().stream());
  }

  @Override
  Stream<BindingRequest> load(String id) {
    return visible(stored(id));
  }

  private Stream<StoredBinding> stored(String id) {
    return Optional.ofNullable(cluster.catalog().get(CatalogKind.BINDING, id))
        .map(ExchangeEntries::binding)
        .stream();
  }

  private Stream<BindingRequest> visible(Stream<StoredBinding> bindings) {
    return bindings
        .filter(stored ->
            !stored.hasSubscriber()
                && (toExchange(stored.getBinding()) ? exchanges : queues)
                        .find(stored.getBinding().getResource())
                    != null)
        .flatMap(stored ->
            exchanges
                .sourceOf(stored)
                .map(source ->
                    request(source.getVirtualHost(), source.getName(), stored.getBinding()))
                .stream());
  }

  @Override
  BindingRequest parse(ConfigSection entry) {
    String source = FileValues.name(entry, "exchange");
    String destination = FileValues.oneOf(entry, List.of("queue", "to-exchange"));
    Binding.Builder binding =
        Binding.newBuilder()
            .setDestinationType(
                destination.equals("queue") ? DestinationType.QUEUE : DestinationType.EXCHANGE)
            .setDestination(FileValues.name(entry, destination))
            .setRoutingKey(FileValues.text(entry, "routing-key").orElse(""))
            .addAllPresentHeaders(
                entry.has("present-headers")
                    ? new TreeSet<>(FileValues.list(entry, "present-headers"))
                    : List.of());
    if (entry.flag("typed", false)) {
      addTypedArguments(entry, binding);
    } else {
      binding.putAllArguments(FileValues.texts(entry, "arguments"));
    }
    return request(FileValues.host(entry), source, binding.build());
  }

  private void addTypedArguments(ConfigSection entry, Binding.Builder binding) {
    var arguments = FileValues.typed(entry.section("arguments").mapping());
    binding.getPresentHeadersList().forEach(name -> arguments.put(name, null));
    Map<String, ?> declaration =
        Map.of(
            "source", "", "destination", "", "destination_type", "queue", "arguments", arguments);
    Binding typed = cluster.rules().binding("", declaration).getBinding();
    binding
        .putAllArguments(typed.getArgumentsMap())
        .clearPresentHeaders()
        .addAllPresentHeaders(typed.getPresentHeadersList())
        .addAllTypedArguments(typed.getTypedArgumentsList());
  }

  @Override
  String id(BindingRequest value) {
    return ExchangeEntries.key(value.getVirtualHost(), value).name();
  }

  @Override
  String name(BindingRequest value) {
    Binding binding = value.getBinding();
    return inHost(
        value.getExchange()
            + (toExchange(binding) ? " -> exchange " : " -> queue ")
            + binding.getDestination()
            + (binding.getRoutingKey().isEmpty() ? "" : " with key " + binding.getRoutingKey())
            + (binding.getArgumentsCount() == 0
                ? ""
                : " " + new TreeMap<>(binding.getArgumentsMap()))
            + (binding.getPresentHeadersCount() == 0 ? "" : " " + binding.getPresentHeadersList()),
        value.getVirtualHost());
  }

  @Override
  Fields fields(BindingRequest value) {
    Binding binding = value.getBinding();
    Fields fields =
        new Fields()
            .label("exchange", value.getExchange())
            .host(value.getVirtualHost())
            .label(toExchange(binding) ? "to-exchange" : "queue", binding.getDestination());
    Optional<Map<String, Object>> typed =
        cluster.rules().typedArguments(binding).filter(values -> !values.isEmpty());
    new Fields()
        .put("routing-key", binding.getRoutingKey(), "")
        .putAll("arguments", typed.isPresent() ? typed.get() : binding.getArgumentsMap())
        .put("typed", typed.isPresent(), false)
        .put("present-headers", List.copyOf(binding.getPresentHeadersList()), List.of())
        .written()
        .forEach(fields::label);
    return fields;
  }

  @Override
  void prepare(BindingRequest value) {
    sources.add(ResourceNames.exchangeTopic(value.getVirtualHost(), value.getExchange()));
  }

  @Override
  void check(BindingRequest value) {
    var _ = exchanges.needed(value.getVirtualHost(), value.getExchange());
    if (toExchange(value.getBinding())) {
      var _ = exchanges.needed(value.getVirtualHost(), value.getBinding().getDestination());
    } else {
      var _ = queues.require(destination(value), value.getBinding().getDestination());
    }
  }

  @Override
  void create(BindingRequest value) {
    authorize(exchanges.needed(value.getVirtualHost(), value.getExchange()), value);
    variants(value).forEach(this::bind);
  }

  @Override
  BindingRequest merged(BindingRequest first, BindingRequest second) {
    if (first.getBinding().getTypedArgumentsCount() == 0) {
      return first;
    }
    if (second.getBinding().getTypedArgumentsCount() == 0) {
      return second;
    }
    BindingRequest.Builder both = first.toBuilder();
    missingFrom(first, second)
        .forEach(each ->
            both.getBindingBuilder().addTypedArguments(each.getBinding().getTypedArguments(0)));
    return both.build();
  }

  @Override
  BindingRequest completed(BindingRequest value, BindingRequest existing) {
    if (hasSameTypes(value, existing) || !hasExactTypes(value) || !hasExactTypes(existing)) {
      return existing;
    }
    return prunes() ? value : merged(existing, value);
  }

  @Override
  List<String> differences(BindingRequest before, BindingRequest after) {
    if (needsAuthor(before)) {
      return List.of(ImportAuthors.REPLACED);
    }
    return Stream.concat(
            missingFrom(before, after).map(each -> "add the types of " + shownTypes(each)),
            missingFrom(after, before).map(each -> "remove the types of " + shownTypes(each)))
        .toList();
  }

  @Override
  void export(Map<String, Object> file) {
    file.put(
        key(),
        current().values().stream()
            .flatMap(each ->
                each.getBinding().getTypedArgumentsCount() > 1 && hasExactTypes(each)
                    ? variants(each)
                    : Stream.of(each))
            .map(each -> fields(each).written())
            .toList());
  }

  @Override
  void alter(BindingRequest before, BindingRequest after) {
    authorize(exchanges.needed(after.getVirtualHost(), after.getExchange()), after);
    (needsAuthor(before) ? variants(after) : missingFrom(before, after)).forEach(this::bind);
    missingFrom(after, before).forEach(this::unbind);
  }

  @Override
  boolean isExcluded(BindingRequest value) {
    String source = ResourceNames.exchangeTopic(value.getVirtualHost(), value.getExchange());
    Section<?> targets = toExchange(value.getBinding()) ? exchanges : queues;
    return (exchanges.isLeftAlone(source) && targets.remaining(destination(value)) != null)
        || (targets.isLeftAlone(destination(value)) && exchanges.remaining(source) != null);
  }

  @Override
  void delete(BindingRequest value) {
    String topic = ResourceNames.exchangeTopic(value.getVirtualHost(), value.getExchange());
    Exchange source = Objects.requireNonNull(exchanges.current().get(topic)).exchange();
    if (source.getAutoDelete() && exchanges.remaining(topic) != null && !sources.contains(topic)) {
      throw Plan.invalid(
          "the exchange is auto-delete and would go with its last binding; prune it too, or keep a binding");
    }
    authorize(source, value);
    variants(value).forEach(this::unbind);
  }

  private void bind(BindingRequest variant) {
    RequestContext author =
        authors(variant).ofBinding(name(variant), variant.getExchange(), targetTopic(variant));
    plan.step(Plan.Phase.BINDINGS, () -> cluster.declarations().bind(author, variant));
  }

  private boolean needsAuthor(BindingRequest value) {
    return cluster.isImport()
        && stored(id(value)).anyMatch(each -> authors(value).replaces(each, targetTopic(value)));
  }

  private String targetTopic(BindingRequest value) {
    QueueDefinition queue =
        toExchange(value.getBinding()) ? null : queues.remaining(destination(value));
    return queue == null ? destination(value) : queue.queue().getTopic();
  }

  private ImportAuthors authors(BindingRequest value) {
    return new ImportAuthors(access(value), plan, value.getVirtualHost());
  }

  private ClusterAccess access(BindingRequest value) {
    Binding binding = value.getBinding();
    List<String> ends = List.of(value.getExchange(), binding.getDestination());
    return cluster.in(
        value.getVirtualHost(),
        new HostIntent(HostIntent.Kind.BIND, ends, binding.getRoutingKey()));
  }

  private void unbind(BindingRequest variant) {
    plan.step(
        Plan.Phase.UNBINDINGS, () -> cluster.declarations().unbind(cluster.context(), variant));
  }

  /** Returns the variants of the second binding that the first lacks. */
  private Stream<BindingRequest> missingFrom(BindingRequest first, BindingRequest second) {
    if (hasSameTypes(first, second)) {
      return Stream.empty();
    }
    var known = variants(first).map(this::types).toList();
    return variants(second).filter(each -> !known.contains(types(each)));
  }

  /** Saves parsing the types of an unchanged binding. */
  private static boolean hasSameTypes(BindingRequest first, BindingRequest second) {
    return first
        .getBinding()
        .getTypedArgumentsList()
        .equals(second.getBinding().getTypedArgumentsList());
  }

  /** False if the binding has no types, or some that a file cannot express. */
  private boolean hasExactTypes(BindingRequest value) {
    return value.getBinding().getTypedArgumentsCount() > 0
        && variants(value).allMatch(each -> types(each).isPresent());
  }

  private Optional<Map<String, Object>> types(BindingRequest variant) {
    return cluster.rules().typedArguments(variant.getBinding());
  }

  private static String shownTypes(BindingRequest variant) {
    return variant.getBinding().getTypedArguments(0);
  }

  /** A request may name only one variant. */
  private static Stream<BindingRequest> variants(BindingRequest value) {
    Binding binding = value.getBinding();
    return binding.getTypedArgumentsCount() < 2
        ? Stream.of(value)
        : binding.getTypedArgumentsList().stream()
            .map(each -> binding.toBuilder().clearTypedArguments().addTypedArguments(each))
            .map(each -> value.toBuilder().setBinding(each).build());
  }

  /** Returns the name of the queue, or the topic of the exchange. */
  static String destination(BindingRequest value) {
    return ExchangeEntries.resource(value.getVirtualHost(), value.getBinding());
  }

  private void authorize(Exchange source, BindingRequest value) {
    ClusterAccess access = access(value);
    variants(value)
        .forEach(each ->
            ClusterAccess.await(
                () -> cluster.declarations().check(access.context(), source, each)));
    if (toExchange(value.getBinding())) {
      access.require(Operation.WRITE, Resource.topic(destination(value)));
    } else {
      queues.requireWrite(access, destination(value));
    }
  }

  private static boolean toExchange(Binding binding) {
    return binding.getDestinationType() == DestinationType.EXCHANGE;
  }

  private static BindingRequest request(String host, String source, Binding binding) {
    return BindingRequest.newBuilder()
        .setVirtualHost(host)
        .setExchange(source)
        .setBinding(binding)
        .build();
  }
}
