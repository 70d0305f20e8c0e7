package dev.funes.broker.protection;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.funes.broker.ClientIdentity;
import dev.funes.broker.PrintableText;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfig;
import dev.funes.proto.v1.Policy;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.TrimmedPartition;
import dev.funes.security.Principal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs each change that can drop records, with its client and its old and new values. The node that
 * the client is connected to writes the line, because only that one knows the client.
 */
public final class ChangeLog {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeLog.class);
  private static final int TEXT_LENGTH_MAX = 4_000;
  private static final String UNSET = "unset";

  private ChangeLog() {}

  /** Compares the topic with its explicit configs after the change. */
  public static void altered(RequestContext context, Topic before, Map<String, String> after) {
    String differences = differences(before, after);
    if (!context.fromNode() && !differences.isEmpty()) {
      write(Level.INFO, context, "altered topic " + before.name() + ": " + differences);
    }
  }

  public static void altered(RequestContext context, Queue before, Queue after) {
    String differences = differences(before, after);
    if (!differences.isEmpty()) {
      write(Level.INFO, context, "altered queue " + before.getName() + ": " + differences);
    }
  }

  public static void deletedTopic(RequestContext context, String name) {
    if (!context.fromNode()) {
      write(Level.INFO, context, "deleted topic " + name);
    }
  }

  public static void deletedExchange(RequestContext context, String topic) {
    write(Level.INFO, context, "deleted the exchange of topic " + topic);
  }

  public static void trimmed(RequestContext context, String topic, List<TrimmedPartition> trims) {
    String moves =
        trims.stream()
            .filter(each -> each.getLogStartOffset() > each.getPreviousStartOffset())
            .map(each ->
                "start of partition %d %d -> %d"
                    .formatted(
                        each.getPartition(),
                        each.getPreviousStartOffset(),
                        each.getLogStartOffset()))
            .collect(Collectors.joining(", "));
    if (!context.fromNode() && !moves.isEmpty()) {
      write(Level.INFO, context, "trimmed topic " + topic + ": " + moves);
    }
  }

  /**
   * Logs the end of a queue or of some of its records. What is routine is logged at the debug
   * level: the queue is temporary, or a node acts by itself.
   *
   * @param action such as "purged 3 records of"
   */
  public static void dropped(RequestContext context, String action, Queue queue) {
    boolean isRoutine =
        QueueAttributes.isTemporary(queue) || context.principal().kind() == Principal.Kind.NODE;
    write(isRoutine ? Level.DEBUG : Level.INFO, context, action + " queue " + title(queue));
  }

  /** People search the log for the name that their client uses, which the stored name may hide. */
  static String title(Queue queue) {
    String declared = queue.getAttributesOrDefault(QueueAttributes.DECLARED_NAME, queue.getName());
    String host =
        queue.getAttributesOrDefault(
            QueueAttributes.VIRTUAL_HOST, ResourceNames.DEFAULT_VIRTUAL_HOST);
    return declared.equals(queue.getName())
        ? declared
        : "%s (%s in virtual host %s)".formatted(queue.getName(), declared, host);
  }

  /** A policy is null before its creation and after its deletion. */
  public static void changed(
      RequestContext context, @Nullable Policy before, @Nullable Policy after) {
    Policy named = Objects.requireNonNull(after == null ? before : after);
    write(
        Level.INFO,
        context,
        "%s policy %s in virtual host %s: %s"
            .formatted(
                after == null ? "deleted" : "set",
                named.getName(),
                named.getVirtualHost(),
                differences(values(before), values(after), _ -> UNSET)));
  }

  static String differences(Topic before, Map<String, String> after) {
    return differences(before.explicitConfigs(), after, ChangeLog::defaultOf);
  }

  static String differences(Queue before, Queue after) {
    return differences(fields(before.getSettings()), fields(after.getSettings()), _ -> UNSET);
  }

  private static String differences(
      Map<String, String> before, Map<String, String> after, Function<String, String> absent) {
    return Stream.concat(before.keySet().stream(), after.keySet().stream())
        .distinct()
        .sorted()
        .filter(key -> !Objects.equals(before.get(key), after.get(key)))
        .map(key ->
            "%s %s -> %s"
                .formatted(
                    key,
                    Objects.requireNonNullElseGet(before.get(key), () -> absent.apply(key)),
                    Objects.requireNonNullElseGet(after.get(key), () -> absent.apply(key))))
        .collect(Collectors.joining(", "));
  }

  private static String defaultOf(String key) {
    // A node of a later release may have responded with a config that this one does not know.
    return Stream.of(TopicConfig.values())
        .filter(config -> config.key().equals(key) && config.defaultValue() != null)
        .map(config -> config.defaultValue() + " (default)")
        .findAny()
        .orElse(UNSET);
  }

  private static Map<String, String> values(@Nullable Policy policy) {
    if (policy == null) {
      return Map.of();
    }
    Map<String, String> values =
        fields(
            policy.toBuilder()
                .clearName()
                .clearVirtualHost()
                .clearAuthor()
                .clearDefinition()
                .build());
    values.putAll(policy.getDefinitionMap());
    return values;
  }

  private static Map<String, String> fields(Message message) {
    Map<String, String> fields = new HashMap<>();
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      fields.put(field.getKey().getName(), text(field.getValue()));
    }
    return fields;
  }

  private static String text(Object value) {
    return switch (value) {
      case Message nested ->
          "{" + TextFormat.printer().emittingSingleLine(true).printToString(nested).strip() + "}";
      case String text -> '"' + text + '"';
      default -> value.toString();
    };
  }

  private static void write(Level level, RequestContext context, String change) {
    if (LOG.isEnabledForLevel(level)) {
      LOG.atLevel(level).log("{} {}", client(context), PrintableText.of(change, TEXT_LENGTH_MAX));
    }
  }

  /** Such as {@code user alice (kafka, 10.0.0.7:50412, "admin-1")}. */
  static String client(RequestContext context) {
    ClientIdentity identity = context.connection().identity();
    String origin =
        Stream.of(
                context.connection().listener(),
                identity.address().isEmpty() ? context.connection().host() : identity.address(),
                identity.name().isEmpty() ? "" : '"' + identity.name() + '"')
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining(", "));
    return "user %s (%s)".formatted(context.principal().name(), origin);
  }
}
