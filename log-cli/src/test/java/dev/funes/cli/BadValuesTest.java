package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.StandardStreams;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Gives every option and parameter of every command bad values, and checks that the error is one
 * line without a parser's wording. The commands run against a port where nothing listens.
 */
@Tag("slow")
class BadValuesTest {
  private static final Pattern INTERNAL_WORDING =
      Pattern.compile(
          String.join(
              "|",
              "Exception|internal error|java\\.|picocli|\\bnull\\b|(?<!--)overflow",
              "is not an? (int|long|double|boolean)\\b|Invalid value|[Cc]annot convert|Error:",
              "For input string|could not be parsed|\\bindex \\d|case-insensitive|only one match",
              "Unclosed|Dangling|Illegal|Nul char|Missing required|Expected parameter",
              "\\b[a-z]+[A-Z][a-z]+")); // A Java identifier.

  private static final String HUGE = "99999999999999999999";
  private static final List<String> NUMBERS = List.of("many", "", "1.5", HUGE, "-" + HUGE);
  private static final List<String> TEXTS =
      List.of("", "(*", "@2026-13-45", "@" + HUGE, "t:" + HUGE, "t/0=" + HUGE, "%", "\\x");

  /** Values that let a command get past its required arguments, by label. */
  private static final Map<String, String> VALID =
      Map.of(
          "WHERE",
          "start",
          "A",
          "now",
          "TOPIC/PARTITION=OFFSET",
          "t/0=0",
          "HOST",
          "127.0.0.1",
          "OPERATION",
          "read");

  /** These start nodes or read directories, so they only get values that stop the parser. */
  private static final Set<String> LOCAL =
      Set.of("dev", "server", "dump", "verify", "init", "issue");

  private final Queue<String> faults = new ConcurrentLinkedQueue<>();
  private final Set<Object> seenFields = new HashSet<>();
  private String server = "";
  private final AtomicInteger rejected = new AtomicInteger();
  private final List<Runnable> checks = new ArrayList<>();

  @Test
  void noErrorHasAParsersWording() throws IOException {
    try (Socket reserved = new Socket()) {
      reserved.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
      server = "127.0.0.1:" + reserved.getLocalPort();
      walk(
          FunesCommandLine.create(
              new String[0],
              new StandardStreams(InputStream.nullInputStream(), OutputStream.nullOutputStream())));
      // Most of the time is spent waiting for the port.
      try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
        checks.stream()
            .map(check -> CompletableFuture.runAsync(check, threads))
            .toList()
            .forEach(CompletableFuture::join);
      }
    }

    assertThat(String.join("\n", faults)).isEmpty();
    assertThat(rejected.get()).as("command lines rejected").isGreaterThan(500);
  }

  private void walk(CommandLine command) {
    if (!command.getSubcommands().isEmpty()) {
      command.getSubcommands().values().stream().distinct().forEach(this::walk);
      return;
    }
    CommandSpec spec = command.getCommandSpec();
    for (ArgSpec argument : spec.args()) {
      // Options that commands share are one field, which is tried once.
      if (!isHelp(argument) && seenFields.add(argument.userObject())) {
        tryArgument(spec, argument);
      }
    }
  }

  private static boolean isHelp(ArgSpec argument) {
    return argument instanceof OptionSpec option && option.usageHelp();
  }

  private void tryArgument(CommandSpec command, ArgSpec argument) {
    for (String value : unparsable(argument)) {
      check(line(command, argument, List.of(value)), name(argument));
    }
    if (argument instanceof OptionSpec option && option.arity().min() > 0) {
      List<String> withoutValue = line(command, argument, List.of());
      withoutValue.add(option.longestName());
      check(withoutValue, option.longestName() + " needs a value");
      if (!option.isMultiValue()) {
        check(line(command, argument, List.of("1", "1")), option.longestName());
      }
    }
    if (!LOCAL.contains(command.name())) {
      for (String value : doubtful(argument)) {
        check(line(command, argument, List.of(value)), "");
      }
    }
  }

  /** Values that must be rejected with the name of the argument. */
  private static List<String> unparsable(ArgSpec argument) {
    Class<?> type = argument.auxiliaryTypes()[0];
    if (name(argument).equals("--server")) {
      return List.of("", ":1", "127.0.0.1:x", "127.0.0.1:" + HUGE, "[::1");
    }
    if (type == String.class) {
      return List.of();
    }
    if (type == Path.class) {
      return List.of("a\0b");
    }
    return type == boolean.class || type == Boolean.class ? List.of("maybe") : NUMBERS;
  }

  /** Values that pass the parser, and that the command may accept or reject. */
  private static List<String> doubtful(ArgSpec argument) {
    Class<?> type = argument.auxiliaryTypes()[0];
    if (name(argument).equals("--server")) {
      return List.of();
    }
    if (type == Duration.class) {
      return List.of("0s", "9999999999d");
    }
    if (type == String.class) {
      return TEXTS;
    }
    return Set.of(int.class, Integer.class, long.class, Long.class).contains(type)
        ? List.of("-1", "0", Integer.toString(Integer.MAX_VALUE))
        : List.of();
  }

  /** The command with these values for one argument, and valid values for the required ones. */
  private List<String> line(CommandSpec command, ArgSpec tried, List<String> values) {
    List<String> words = new ArrayList<>(List.of("-s", server, "--timeout", "1ms"));
    if (LOCAL.contains(command.name())) {
      words.clear();
    }
    List<String> path = List.of(command.qualifiedName().split(" "));
    words.addAll(path.subList(1, path.size()));
    for (ArgSpec argument : command.args()) {
      if (argument.equals(tried)) {
        values.forEach(value -> words.add(word(argument, value)));
      } else if (isNeeded(argument, tried)) {
        words.add(word(argument, VALID.getOrDefault(argument.paramLabel(), "1")));
      }
    }
    return words;
  }

  private static boolean isNeeded(ArgSpec argument, ArgSpec tried) {
    if (argument.group() == null) {
      return argument.required()
          || (argument instanceof PositionalParamSpec positional && positional.index().min() == 0);
    }
    return argument.group().multiplicity().min() > 0
        && !argument.group().equals(tried.group())
        && argument.equals(argument.group().args().iterator().next());
  }

  private static String word(ArgSpec argument, String value) {
    return argument.isOption() ? name(argument) + "=" + value : value;
  }

  private static String name(ArgSpec argument) {
    return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
  }

  /**
   * @param expected what the usage error must contain; empty if the values may also be accepted
   */
  private void check(List<String> words, String expected) {
    checks.add(() -> run(words, expected));
  }

  private void run(List<String> words, String expected) {
    Cli.Result result = Cli.runExactly(new byte[0], words.toArray(String[]::new));
    boolean isRejected = result.exitCode() == ExitCode.USAGE;
    rejected.addAndGet(isRejected ? 1 : 0);
    if (expected.isEmpty()
        && Set.of(ExitCode.OK, ExitCode.UNREACHABLE).contains(result.exitCode())) {
      return;
    }
    String err = result.err();
    if ((!expected.isEmpty() && !(isRejected && err.contains(expected)))
        || !err.startsWith("funes: ")
        || err.lines().count() != 1
        || INTERNAL_WORDING.matcher(err).find()) {
      faults.add(String.join(" ", words) + " -> " + err.strip());
    }
  }
}
