package dev.funes.mirror;

import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The result for each topic, group, subject and rule of a source. Not thread-safe. */
public final class CheckReport {
  private final Map<Kind, Map<String, CheckedItem>> items = new EnumMap<>(Kind.class);

  /** What an item is. */
  public enum Kind {
    TOPIC,
    GROUP,
    SUBJECT,
    RULE;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** An item with its kind. */
  public record Entry(Kind kind, CheckedItem item) {
    public String text() {
      return kind.label()
          + " "
          + item.name()
          + (item.result() == CheckedItem.Result.EXCLUDED ? " is left out" : "")
          + (item.detail().isEmpty() ? "" : ": " + item.detail());
    }
  }

  /** An item replaces an earlier one of its name, unless that is a difference. */
  void add(Kind kind, Collection<CheckedItem> checked) {
    Map<String, CheckedItem> ofKind = items.computeIfAbsent(kind, _ -> new TreeMap<>());
    checked.forEach(
        each -> ofKind.merge(each.name(), each, (old, next) -> old.differs() ? old : next));
  }

  public List<Entry> differences() {
    return entries().filter(each -> each.item().differs()).toList();
  }

  /** Returns a line for each item that is left out, or that matches with a caveat. */
  public List<String> remarks() {
    return entries()
        .filter(each ->
            !each.item().differs() && !each.item().equals(CheckedItem.same(each.item().name(), "")))
        .map(Entry::text)
        .toList();
  }

  /** Reports the differences as problems. */
  void reportTo(Notices notices) {
    remarks().forEach(notices::note);
    differences().forEach(each -> notices.problem(each.text()));
  }

  /** Counts the items of each kind, and says what the scope does not cover. */
  public List<String> summary(MirrorScope scope) {
    return List.of(
        "topics: " + counts(Kind.TOPIC),
        "groups: " + counts(Kind.GROUP),
        "subjects: "
            + (scope.registry() == null
                ? "not checked without --from-registry"
                : counts(Kind.SUBJECT)),
        "rules: "
            + counts(Kind.RULE)
            + (scope.rules().all() ? "" : "; only denials are checked without --access-rules"));
  }

  private String counts(Kind kind) {
    var counts =
        items.getOrDefault(kind, Map.of()).values().stream()
            .collect(Collectors.groupingBy(CheckedItem::result, Collectors.counting()));
    return "%d matching, %d different, %d left out"
        .formatted(
            counts.getOrDefault(CheckedItem.Result.SAME, 0L),
            counts.getOrDefault(CheckedItem.Result.DIFFERENT, 0L),
            counts.getOrDefault(CheckedItem.Result.EXCLUDED, 0L));
  }

  private Stream<Entry> entries() {
    return items.entrySet().stream()
        .flatMap(
            kind -> kind.getValue().values().stream().map(item -> new Entry(kind.getKey(), item)));
  }
}
