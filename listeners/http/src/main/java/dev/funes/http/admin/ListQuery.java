package dev.funes.http.admin;

import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies the query parameters {@code search}, {@code sort}, {@code order} and those for paging.
 */
record ListQuery(String search, String sort, boolean descending, int offset, int limit) {
  private static final int LIMIT_DEFAULT = 100;
  private static final int LIMIT_MAX = 10_000;

  /** A field to sort by. Unknown values come last in both directions. */
  interface Key<T> {
    Comparator<T> comparator(boolean descending);
  }

  static <T, V extends Comparable<V>> Key<T> key(Function<T, @Nullable V> value) {
    return descending -> {
      Comparator<V> order = descending ? Comparator.reverseOrder() : Comparator.naturalOrder();
      Comparator<@Nullable V> unknownLast = Comparator.nullsLast(order);
      return (a, b) -> unknownLast.compare(value.apply(a), value.apply(b));
    };
  }

  /** Parses the parameters of a list that cannot be sorted. */
  static ListQuery of(WebRequest request) {
    return of(request, Set.of(), "");
  }

  static ListQuery of(WebRequest request, Set<String> sorts, String defaultSort) {
    return new ListQuery(
        request.query("search").orElse("").strip().toLowerCase(Locale.ROOT),
        InputChecks.oneOf(request, "sort", sorts).orElse(defaultSort),
        InputChecks.oneOf(request, "order", Set.of("asc", "desc")).orElse("asc").equals("desc"),
        (int) request.queryLong("offset", 0, Integer.MAX_VALUE, 0),
        (int) request.queryLong("limit", 1, LIMIT_MAX, LIMIT_DEFAULT));
  }

  boolean matches(String name) {
    return name.toLowerCase(Locale.ROOT).contains(search);
  }

  <T> List<T> page(List<T> items) {
    return items.stream().skip(offset).limit(limit).toList();
  }

  /** Items that compare as equal keep their order. */
  <T> List<T> sortedPage(List<T> items, Map<String, Key<T>> keys) {
    Comparator<T> order = Objects.requireNonNull(keys.get(sort)).comparator(descending);
    return page(items.stream().sorted(order).toList());
  }
}
