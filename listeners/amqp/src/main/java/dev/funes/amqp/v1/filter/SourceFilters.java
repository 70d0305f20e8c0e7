package dev.funes.amqp.v1.filter;

import dev.funes.amqp.v1.message.OutboundMessage;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.Message;
import dev.funes.gateway.StreamOffset;
import dev.funes.gateway.StreamOptions;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.qpid.protonj2.types.DescribedType;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.jspecify.annotations.Nullable;

/**
 * The filters of a source. One that is unknown or invalid refuses the link: if the response only
 * left it out, most clients would take the messages that it should have excluded.
 */
public final class SourceFilters {
  private static final int FILTERS_MAX = 16;
  private static final String SELECTOR = "apache.org:selector-filter:string";
  private static final String NO_LOCAL = "apache.org:no-local-filter:list";
  private static final String SQL = "amqp:sql-filter";
  private static final String PROPERTIES = "amqp:properties-filter";
  private static final String APPLICATION_PROPERTIES = "amqp:application-properties-filter";
  private static final Map<Long, String> NAMES =
      Map.of(
          0x468c_0000_0004L,
          SELECTOR,
          0x468c_0000_0003L,
          NO_LOCAL,
          0x120L,
          SQL,
          0x173L,
          PROPERTIES,
          0x174L,
          APPLICATION_PROPERTIES);

  private final InstantSource clock;
  private final Set<String> names = new LinkedHashSet<>();
  private final List<Predicate<OutboundMessage>> conditions = new ArrayList<>();
  private String selector = "";
  private @Nullable StreamOffset offset;
  private OptionalInt partition = OptionalInt.empty();
  private @Nullable List<String> values;
  private boolean matchUnfiltered;

  /** Throws a {@link GatewayException} that names the filter. */
  public SourceFilters(@Nullable Map<Symbol, Object> filters, InstantSource clock) {
    this.clock = clock;
    if (filters != null) {
      GatewayLimits.require("the filters of a source", filters.size(), FILTERS_MAX);
      filters.forEach(this::add);
    }
  }

  /** Returns the filters of a subscription. */
  public static Map<Symbol, Object> encode(String selector, boolean noLocal) {
    Map<Symbol, Object> filters = new LinkedHashMap<>();
    if (!selector.isEmpty()) {
      filters.put(
          Symbol.valueOf("jms-selector"),
          new UnknownDescribedType(Symbol.valueOf(SELECTOR), selector));
    }
    if (noLocal) {
      filters.put(
          Symbol.valueOf("no-local"),
          new UnknownDescribedType(Symbol.valueOf(NO_LOCAL), List.of()));
    }
    return filters;
  }

  /** The JMS selector; empty if there is none. */
  public String selector() {
    return selector;
  }

  /** The selector for a competing consumer; empty if another filter selects messages too. */
  public String soleSelector() {
    return conditions.size() == 1 && values == null ? selector : "";
  }

  public boolean isNoLocal() {
    return names.contains(NO_LOCAL);
  }

  /** Returns what a subscription to a topic selects. Throws if a filter is only for streams. */
  public Predicate<Message> ofSubscription() {
    for (String name : names) {
      if (!name.equals(SELECTOR) && !name.equals(NO_LOCAL)) {
        throw unsupported(name, " on a topic");
      }
    }
    return this::meetsConditions;
  }

  /** Returns what a consumer or browser of a queue or stream reads. */
  public StreamOptions ofQueue() {
    if (isNoLocal()) {
      throw unsupported(NO_LOCAL, " on a queue");
    }
    Predicate<Message> selected = conditions.isEmpty() ? null : this::meetsConditions;
    if (values != null) {
      selected = StreamOptions.filterValues(values, matchUnfiltered).and(this::meetsConditions);
    }
    return new StreamOptions(offset, partition, selected);
  }

  private boolean meetsConditions(Message message) {
    if (conditions.isEmpty()) {
      return true;
    }
    OutboundMessage fields = OutboundMessage.of(message);
    return conditions.stream().allMatch(condition -> condition.test(fields));
  }

  /** The descriptor identifies a filter. Some clients leave it out, and use it as the key. */
  private void add(Symbol key, @Nullable Object filter) {
    if (filter instanceof DescribedType described) {
      Object descriptor = described.getDescriptor();
      read(
          descriptor instanceof UnsignedLong code
              ? NAMES.getOrDefault(code.longValue(), key + " (" + code + ")")
              : String.valueOf(descriptor),
          described.getDescribed());
    } else if (filter instanceof Long) {
      throw invalid(
          GatewayException.shown(String.valueOf(key)),
          "needs a descriptor, which distinguishes a long from a timestamp");
    } else if (filter != null) {
      read(String.valueOf(key), filter);
    }
  }

  private void read(String name, @Nullable Object value) {
    if (!names.add(name)) {
      throw invalid(name, "must not be repeated");
    }
    switch (name) {
      case NO_LOCAL -> {}
      case SELECTOR -> {
        selector = as(String.class, name, value).strip();
        if (!selector.isEmpty()) {
          conditions.add(SelectorParser.parse(selector, SelectorDialect.JMS, clock));
        }
      }
      case SQL ->
          conditions.add(
              SelectorParser.parse(as(String.class, name, value), SelectorDialect.SQL, clock));
      case PROPERTIES -> conditions.add(PropertyFilters.ofProperties(as(Map.class, name, value)));
      case APPLICATION_PROPERTIES ->
          conditions.add(PropertyFilters.ofApplicationProperties(as(Map.class, name, value)));
      case StreamOffsetDecoder.NAME -> offset = offset(name, value);
      case "rabbitmq:stream-match-unfiltered" -> matchUnfiltered = as(Boolean.class, name, value);
      case "rabbitmq:stream-filter" ->
          values =
              value instanceof List<?> list
                  ? list.stream().map(each -> as(String.class, name, each)).toList()
                  : List.of(as(String.class, name, value));
      case "funes:stream-partition" -> partition = OptionalInt.of(partition(name, value));
      default -> throw unsupported(name, "");
    }
  }

  private static StreamOffset offset(String name, @Nullable Object value) {
    return StreamOffset.parse(
        value instanceof Date time ? time.toInstant() : as(Object.class, name, value));
  }

  private static int partition(String name, @Nullable Object value) {
    long number = as(Long.class, name, value);
    if (number < 0 || number > Integer.MAX_VALUE) {
      throw invalid(name, "must be the number of a partition");
    }
    return (int) number;
  }

  private static <T> T as(Class<T> type, String name, @Nullable Object value) {
    Object plain = SelectorValues.of(value);
    if (plain == null || !type.isInstance(plain)) {
      throw invalid(name, "must have a value of type " + type.getSimpleName());
    }
    return type.cast(plain);
  }

  private static GatewayException invalid(String name, String problem) {
    return new GatewayException(
        GatewayException.Kind.INVALID, "the filter '" + name + "' " + problem);
  }

  private static GatewayException unsupported(String name, String where) {
    return new GatewayException(
        GatewayException.Kind.UNSUPPORTED,
        "Funes does not support the filter '" + GatewayException.shown(name) + "'" + where);
  }
}
