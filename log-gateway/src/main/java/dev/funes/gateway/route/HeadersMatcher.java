package dev.funes.gateway.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.DeathHistory;
import dev.funes.gateway.AmqpHeader;
import dev.funes.gateway.ArgumentTable;
import dev.funes.gateway.BindingRules;
import dev.funes.gateway.BindingSpec;
import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Matches for headers exchanges, and tries every binding. It compares values as UTF-8 text, and
 * also their types if both the binding and the message have any.
 */
final class HeadersMatcher implements BindingMatcher {

  /** A header without a value here matches any value. */
  private record Condition(boolean all, List<Header> headers, Map<String, HeaderKind> kinds) {
    static Condition of(Binding binding, ArgumentTable typed) {
      Map<String, HeaderKind> kinds = new HashMap<>();
      typed.values().forEach((name, value) -> kinds.put(name, HeaderKind.ofArgument(value)));
      String mode = binding.getArgumentsOrDefault(BindingRules.MODE, "all");
      List<Header> headers = new ArrayList<>();
      binding
          .getArgumentsMap()
          .forEach((name, value) -> headers.add(new Header(name, value.getBytes(UTF_8))));
      binding.getPresentHeadersList().forEach(name -> headers.add(new Header(name, null)));
      headers.removeIf(header ->
          mode.endsWith("-with-x")
              ? header.name().equals(BindingRules.MODE)
              : header.name().startsWith("x-"));
      return new Condition(mode.startsWith("all"), headers, kinds);
    }

    boolean matches(Map<String, Header> actual, @Nullable AmqpHeader types) {
      for (Header wanted : headers) {
        Header found = actual.get(wanted.name());
        boolean matches = found != null && (wanted.value() == null || wanted.equals(found));
        HeaderKind kind = kinds.get(wanted.name());
        if (matches && kind != null && types != null) {
          matches = kind.accepts(HeaderKind.ofHint(types.hint(wanted.name())));
        }
        if (matches != all) {
          return matches;
        }
      }
      return all;
    }
  }

  private final Map<StoredBinding, List<Condition>> conditions = new ConcurrentHashMap<>();

  /** Returns the headers as an AMQP consumer would see them. */
  static List<Header> visible(List<Header> stored, boolean isFromClient) {
    List<Header> visible = new ArrayList<>(stored);
    if (isFromClient
        && MessageHeaders.value(stored, MessageHeaders.CONTENT_TYPE) != null
        && AmqpHeader.of(stored).hint(MessageHeaders.CONTENT_TYPE) == null) {
      visible.removeIf(header -> header.name().equals(MessageHeaders.CONTENT_TYPE));
    }
    if (isFromClient) { // Its headers have types even if all of them are strings.
      visible.addFirst(new Header(AmqpHeader.HEADER, new byte[0]));
    }
    DeathHistory history = DeathHistory.of(stored);
    // The last header of a name counts. A first death that the publisher has named stays.
    history
        .firstHeaders()
        .forEach((name, text) -> visible.addFirst(new Header(name, text.getBytes(UTF_8))));
    history
        .lastHeaders()
        .forEach((name, text) -> visible.add(new Header(name, text.getBytes(UTF_8))));
    return visible;
  }

  @Override
  public void add(StoredBinding binding) {
    conditions.put(
        binding,
        BindingSpec.of("", binding.getBinding()).stream()
            .map(spec -> Condition.of(binding.getBinding(), spec.typed()))
            .toList());
  }

  @Override
  public void remove(StoredBinding binding) {
    conditions.remove(binding);
  }

  @Override
  public void match(
      List<String> routingKeys, List<Header> headers, Consumer<StoredBinding> matched) {
    Map<String, Header> actual = HashMap.newHashMap(headers.size());
    headers.forEach(header -> actual.put(header.name(), header));
    Header notes = actual.get(AmqpHeader.HEADER);
    AmqpHeader types = notes == null ? null : AmqpHeader.parse(notes.value());
    conditions.forEach((binding, alternatives) -> {
      for (Condition condition : alternatives) {
        if (condition.matches(actual, types)) {
          matched.accept(binding);
          return;
        }
      }
    });
  }
}
