package dev.funes.broker.exchange;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.CatalogEntry;
import dev.funes.proto.v1.Binding;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Searches and pages the bindings of one exchange. It decodes only those that it needs.
 *
 * @param entries in the order of their keys, in which those of one destination are adjacent
 */
record ExchangeBindings(List<CatalogEntry> entries) {
  private static final int LIMIT_MAX = 10_000;

  int count() {
    return entries.size();
  }

  ExchangeBindings filter(Predicate<Binding> test) {
    return new ExchangeBindings(
        entries.stream().filter(entry -> test.test(decode(entry))).toList());
  }

  ExchangeBindings matching(String search) {
    String part = search.toLowerCase(Locale.ROOT);
    return part.isEmpty()
        ? this
        : filter(binding ->
            texts(binding).anyMatch(text -> text.toLowerCase(Locale.ROOT).contains(part)));
  }

  List<Binding> firstByDestination(int limit) {
    return entries.stream()
        .map(ExchangeBindings::decode)
        .sorted(Comparator.comparing(Binding::getDestination).thenComparing(Binding::getRoutingKey))
        .limit(limit)
        .toList();
  }

  /** Keys do not order the bindings of one destination, so all of those are decoded together. */
  List<Binding> page(int offset, int limit) {
    if (offset < 0 || limit < 0 || limit > LIMIT_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "binding_page",
              "binding_page must have an offset of 0 or more, and a limit from 0 to " + LIMIT_MAX));
    }
    int first = Math.min(offset, count());
    int start = first;
    while (continuesDestination(start)) {
      start--;
    }
    List<Binding> decoded = new ArrayList<>();
    int end = start;
    while (end < Math.min(first + limit, count())) {
      int from = end;
      do {
        end++;
      } while (continuesDestination(end));
      entries.subList(from, end).stream()
          .map(ExchangeBindings::decode)
          .sorted(Comparator.comparing(Binding::getRoutingKey))
          .forEach(decoded::add);
    }
    return decoded.stream().skip(first - start).limit(limit).toList();
  }

  private boolean continuesDestination(int index) {
    if (index == 0 || index == count()) {
      return false;
    }
    String key = entries.get(index).name();
    return key.regionMatches(0, entries.get(index - 1).name(), 0, key.lastIndexOf('/') + 1);
  }

  private static Stream<String> texts(Binding binding) {
    return Stream.of(
            Stream.of(binding.getDestination(), binding.getRoutingKey()),
            binding.getArgumentsMap().entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue()),
            binding.getPresentHeadersList().stream())
        .flatMap(texts -> texts);
  }

  private static Binding decode(CatalogEntry entry) {
    return ShownBindings.of(ExchangeEntries.binding(entry));
  }
}
