package dev.funes.server.definitions;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.server.config.ConfigSection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A list of a definitions file whose entries have identities. It compares the file with the
 * cluster, and leaves the checks and steps to its subclass. It prunes only what it would export.
 */
abstract class Section<T> {
  private record Listed<T>(int line, String path, T value) {}

  final ClusterAccess cluster;
  final Plan plan;
  private final String kind;
  private final Map<String, Listed<T>> listed = new LinkedHashMap<>();
  private @Nullable Map<String, T> current;
  private final Map<String, Optional<T>> found = new HashMap<>();
  private boolean prunes;
  private Exclusions exclusions = Exclusions.NONE;

  Section(String kind, ClusterAccess cluster, Plan plan) {
    this.kind = kind;
    this.cluster = cluster;
    this.plan = plan;
  }

  /** What the cluster has, without internal resources and those that the principal may not see. */
  abstract Stream<T> load();

  /** Like {@link #load()}, for one resource. Override it to avoid loading all. */
  Stream<T> load(String id) {
    return Stream.ofNullable(current().get(id));
  }

  abstract T parse(ConfigSection entry);

  abstract String id(T value);

  /** The name in messages. */
  abstract String name(T value);

  abstract Fields fields(T value);

  /**
   * Checks an entry whether or not it changes. It must fail if the principal may not see the
   * resource.
   */
  abstract void check(T value);

  abstract void create(T value);

  abstract void alter(T before, T after);

  abstract void delete(T value);

  /** Sees every entry before the first is checked. */
  void prepare(T value) {}

  /** Returns the entry with what it leaves open taken from the cluster. */
  T completed(T value, T existing) {
    return value;
  }

  /** Returns two entries with one identity as one; null if they contradict each other. */
  @Nullable T merged(T first, T second) {
    return first.equals(second) ? first : null;
  }

  /** The details of a resource that is created. */
  List<String> settings(T value) {
    return fields(value).settings();
  }

  List<String> differences(T before, T after) {
    return fields(after).differencesFrom(fields(before));
  }

  /** Returns true to spare a resource that the file does not list. */
  boolean isKept(T value) {
    return false;
  }

  /** True if the file excludes the resource from pruning. */
  boolean isExcluded(T value) {
    return false;
  }

  /** What is deleted together with the resource. */
  List<String> losses(T value) {
    return List.of();
  }

  String key() {
    return kind + "s";
  }

  void export(Map<String, Object> file) {
    file.put(key(), current().values().stream().map(each -> fields(each).written()).toList());
  }

  final void read(ConfigSection file, boolean prune) {
    prunes = prune && file.has(key());
    for (ConfigSection entry : FileValues.entries(file, key())) {
      plan.at(
          entry.mapping().line(),
          kind,
          () -> {
            T value = parse(entry);
            entry.rejectUnknownKeys();
            add(entry, value);
          });
    }
  }

  final void add(ConfigSection entry, T value) {
    Listed<T> first =
        listed.putIfAbsent(id(value), new Listed<>(entry.mapping().line(), entry.path(), value));
    if (first == null) {
      return;
    }
    T both = merged(first.value(), value);
    if (both == null) {
      throw Plan.invalid("%s is already defined on line %d".formatted(name(value), first.line()));
    }
    listed.put(id(value), new Listed<>(first.line(), first.path(), both));
  }

  private void forEachEntry(Consumer<T> work) {
    listed
        .values()
        .forEach(each ->
            plan.at(
                each.line(),
                (cluster.isImport() ? each.path() + ": " : "") + kind + " " + name(each.value()),
                () -> work.accept(each.value())));
  }

  final void plan() {
    forEachEntry(this::prepare);
    forEachEntry(this::plan);
  }

  private void plan(T value) {
    check(value);
    T before = find(id(value));
    if (before == null) {
      plan.change("create", kind, name(value), settings(value));
      create(value);
      return;
    }
    T after = completed(value, before);
    List<String> differences = differences(before, after);
    if (!differences.isEmpty()) {
      plan.change("alter", kind, name(value), differences);
      alter(before, after);
    }
  }

  final void exclude(Exclusions names) {
    exclusions = names;
  }

  final boolean excludes(String name) {
    return exclusions.contains(name);
  }

  /** True if the resource exists, and the file excludes it instead of listing it. */
  final boolean isLeftAlone(String id) {
    T existing = find(id);
    return existing != null && !isListed(id) && isExcluded(existing);
  }

  final void prune() {
    pruned()
        .forEach(value -> {
          plan.change("delete", kind, name(value), losses(value));
          plan.at(0, "pruning " + kind + " " + name(value), () -> delete(value));
        });
  }

  final boolean prunes() {
    return prunes;
  }

  final Stream<T> pruned() {
    return prunes
        ? current().values().stream().filter(value -> remaining(id(value)) == null)
        : Stream.empty();
  }

  final Stream<T> listed() {
    return listed.values().stream().map(Listed::value);
  }

  final boolean isListed(String id) {
    return listed.containsKey(id);
  }

  /** Returns the resource if it exists once the file is applied. */
  final @Nullable T remaining(String id) {
    Listed<T> entry = listed.get(id);
    if (entry != null) {
      return entry.value();
    }
    T existing = find(id);
    return existing == null || (prunes && !isExcluded(existing) && !isKept(existing))
        ? null
        : existing;
  }

  /** Like {@link #remaining}, for a resource that an entry needs. */
  final T require(String id, String name) {
    T value = remaining(id);
    if (value == null) {
      throw Plan.invalid(
          "%s %s %s"
              .formatted(
                  kind,
                  name,
                  find(id) != null
                      ? "would be pruned; add it to the file"
                      : "is neither in the file nor in the cluster"));
    }
    return value;
  }

  /** Returns the resource as the cluster has it. */
  final @Nullable T find(String id) {
    return current != null
        ? current.get(id)
        : found.computeIfAbsent(id, _ -> load(id).findAny()).orElse(null);
  }

  final Map<String, T> current() {
    if (current == null) {
      Map<String, T> all = new LinkedHashMap<>();
      load()
          .map(each -> Map.entry(name(each), each))
          .sorted(Map.Entry.comparingByKey())
          .forEach(each -> all.put(id(each.getValue()), each.getValue()));
      current = all;
    }
    return current;
  }

  static String inHost(String name, String virtualHost) {
    return virtualHost.equals(ResourceNames.DEFAULT_VIRTUAL_HOST)
        ? name
        : name + " in vhost " + virtualHost;
  }
}
