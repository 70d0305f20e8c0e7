package dev.funes.cli.common;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * Lets commands take the names that messaging clients use. A command with an argument whose label
 * is QUEUE or TOPIC gets the option {@code --vhost}, and sees stored names in those arguments. It
 * is not changed once the command runs.
 */
public final class ClientNames {
  private static final String MIXIN = "clientNames";
  private static final int NAME_BYTES_MAX = 255;

  /** For each label, what follows the name in an argument. */
  private static final Map<String, Pattern> SUFFIXES =
      Map.of(
          "QUEUE", Pattern.compile("\\z"),
          "TOPIC", Pattern.compile("\\z"),
          "TOPIC:PARTITION", Pattern.compile("[:/][0-9]+\\z"),
          "TOPIC[:P,...]", Pattern.compile("(:[0-9,]+)?\\z"),
          "TOPIC/PARTITION=OFFSET", Pattern.compile("/[0-9]+=[0-9]+\\z"));

  /** Exchanges have their own option, and the topics of the others are in no virtual host. */
  private static final Set<String> WITHOUT_OPTION = Set.of("exchange", "mirror", "perf");

  /** These would store a mistyped name, or cannot tell it from a mistyped partition. */
  private static final Set<String> ONLY_WITH_OPTION = Set.of("create", "acl", "role", "offsets");

  @Option(
      names = "--vhost",
      paramLabel = "NAME",
      description =
          "The virtual host of the named queues, and of topics named QUEUE or exchange.NAME.")
  private @Nullable String virtualHost;

  private final Map<String, String> typedByStored = new HashMap<>();

  /** Adds the option to the subcommands that name a queue or a topic. */
  public static void addTo(CommandLine parent) {
    for (CommandLine command : parent.getSubcommands().values()) {
      CommandSpec spec = command.getCommandSpec();
      if (!WITHOUT_OPTION.contains(spec.name())) {
        if (spec.findOption("--vhost") == null
            && spec.args().stream().anyMatch(ClientNames::isName)) {
          command.addMixin(MIXIN, new ClientNames());
        }
        addTo(command);
      }
    }
  }

  /** For a command without the option, the result has no virtual host. */
  public static ClientNames of(CommandSpec command) {
    CommandSpec mixin = command.mixins().get(MIXIN);
    return mixin == null ? new ClientNames() : (ClientNames) mixin.userObject();
  }

  /** Replaces the names in the arguments of a parsed command. */
  public static void resolve(CommandSpec command) {
    ClientNames names = of(command);
    if (!command.mixins().containsKey(MIXIN)
        || (!names.hasVirtualHost()
            && (ONLY_WITH_OPTION.contains(command.name())
                || ONLY_WITH_OPTION.contains(command.parent().name())))) {
      return;
    }
    try {
      requireLength("--vhost", names.virtualHost());
      List<ArgSpec> given =
          command.args().stream()
              .filter(arg -> isName(arg) && !arg.originalStringValues().isEmpty())
              .toList();
      // Otherwise a command such as 'offsets reset' would seem to be limited to the virtual host.
      if (names.hasVirtualHost()
          && given.isEmpty()
          && !(command.userObject() instanceof HostFilter)) {
        throw new IllegalArgumentException("--vhost requires the name of a queue or topic");
      }
      given.forEach(names::replace);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command.commandLine(), e.getMessage(), e);
    }
  }

  /** Marks a command that selects by virtual host, so it needs no name. */
  public interface HostFilter {}

  public boolean hasVirtualHost() {
    return virtualHost != null;
  }

  public String virtualHost() {
    return Objects.requireNonNullElse(virtualHost, ResourceNames.DEFAULT_VIRTUAL_HOST);
  }

  /** Returns an argument as the user typed it. */
  public String typed(String stored) {
    return typedByStored.getOrDefault(stored, stored);
  }

  /** Returns the message with the names that the user typed. */
  public String inMessage(String message) {
    String text = message;
    for (var name : typedByStored.entrySet()) {
      String shown =
          Terminal.printable("'%s' in virtual host '%s'".formatted(name.getValue(), virtualHost()));
      text =
          text.replaceAll(
              "'?(?<![\\w.-])" + Pattern.quote(name.getKey()) + "(?![\\w.-])'?",
              Matcher.quoteReplacement(shown));
    }
    return text;
  }

  /** Like {@link #inMessage}, for a suggested command that ends with a name. */
  public String inHint(String hint) {
    int last = hint.lastIndexOf(' ') + 1;
    String typed = typedByStored.get(hint.substring(last));
    return typed == null
        ? hint
        : Terminal.printable(
            hint.substring(0, last)
                + Hints.quoted(typed)
                + " --vhost "
                + Hints.quoted(virtualHost()));
  }

  private static boolean isName(ArgSpec arg) {
    return SUFFIXES.containsKey(arg.paramLabel());
  }

  private void replace(ArgSpec arg) {
    Object value = arg.getValue();
    if (value instanceof List<?> texts) {
      arg.setValue(texts.stream().map(text -> stored(arg.paramLabel(), (String) text)).toList());
    } else {
      arg.setValue(stored(arg.paramLabel(), (String) value));
    }
  }

  private String stored(String label, String argument) {
    Matcher suffix = Objects.requireNonNull(SUFFIXES.get(label)).matcher(argument);
    String name = suffix.find() ? argument.substring(0, suffix.start()) : "";
    if (name.isEmpty() || (!hasVirtualHost() && TopicName.problem(name) == null)) {
      return argument;
    }
    boolean isQueue = label.equals("QUEUE");
    requireLength("a name", isQueue ? name : name.replaceFirst("^exchange\\.", ""));
    String stored =
        isQueue
            ? ResourceNames.givenQueue(virtualHost(), name)
            : ResourceNames.givenTopic(virtualHost(), name);
    if (!stored.equals(name)) {
      typedByStored.put(stored, name);
    }
    return stored + suffix.group();
  }

  private static void requireLength(String what, String text) {
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    if (bytes == 0 || bytes > NAME_BYTES_MAX) {
      throw new IllegalArgumentException(
          "%s must have 1 to %d bytes, has %d".formatted(what, NAME_BYTES_MAX, bytes));
    }
  }
}
