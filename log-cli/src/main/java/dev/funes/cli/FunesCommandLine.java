package dev.funes.cli;

import dev.funes.cli.access.AclCommand;
import dev.funes.cli.access.QuotaCommand;
import dev.funes.cli.access.RoleCommand;
import dev.funes.cli.access.RouteCommand;
import dev.funes.cli.access.UserCommand;
import dev.funes.cli.backup.BackupCommand;
import dev.funes.cli.backup.RecoverCommand;
import dev.funes.cli.backup.RestoreCommand;
import dev.funes.cli.backup.TierCommand;
import dev.funes.cli.cache.CacheCommand;
import dev.funes.cli.cluster.ClusterCommand;
import dev.funes.cli.cluster.ConnectionCommand;
import dev.funes.cli.common.ArgumentRules;
import dev.funes.cli.common.ClientNames;
import dev.funes.cli.common.ConnectionSetting;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.StandardStreams;
import dev.funes.cli.consume.ConsumeCommand;
import dev.funes.cli.definitions.ApplyDefinitionsCommand;
import dev.funes.cli.definitions.ExportDefinitionsCommand;
import dev.funes.cli.diagnose.DoctorCommand;
import dev.funes.cli.diagnose.ExplainCommand;
import dev.funes.cli.group.GroupCommand;
import dev.funes.cli.login.LoginCommand;
import dev.funes.cli.login.LogoutCommand;
import dev.funes.cli.login.TokenCommand;
import dev.funes.cli.mirror.MirrorCommand;
import dev.funes.cli.node.DevCommand;
import dev.funes.cli.node.NodeLog;
import dev.funes.cli.node.ServerCommand;
import dev.funes.cli.offline.DumpCommand;
import dev.funes.cli.offline.VerifyCommand;
import dev.funes.cli.offsets.OffsetsCommand;
import dev.funes.cli.perf.PerfCommand;
import dev.funes.cli.produce.ProduceCommand;
import dev.funes.cli.profile.ProfileCommand;
import dev.funes.cli.queue.ExchangeCommand;
import dev.funes.cli.queue.PolicyCommand;
import dev.funes.cli.queue.QueueCommand;
import dev.funes.cli.queue.SessionCommand;
import dev.funes.cli.queue.TraceCommand;
import dev.funes.cli.replay.GetKeyCommand;
import dev.funes.cli.replay.ReplayCommand;
import dev.funes.cli.request.ReplyCommand;
import dev.funes.cli.request.RequestCommand;
import dev.funes.cli.schema.SchemaCommand;
import dev.funes.cli.security.SecurityCommand;
import dev.funes.cli.sql.SqlCommand;
import dev.funes.cli.top.TopCommand;
import dev.funes.cli.topic.TopicCommand;
import dev.funes.cli.transaction.TransactionCommand;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/** Builds the command line. It loads only the invoked command, or all commands for help. */
public final class FunesCommandLine {
  private static final Set<String> NODE_COMMANDS = Set.of("dev", "server");

  private static final Set<String> FILE_COMMANDS = Set.of("security", "cache");
  private static final Set<String> VERSION_OPTIONS = Set.of("--version", "-V");

  private FunesCommandLine() {}

  /** A command line that sees no environment variables, and therefore no profiles. */
  public static CommandLine create(String[] args, StandardStreams streams) {
    return create(args, streams, Map.of());
  }

  /** The command line for these arguments, ready to execute them. */
  static CommandLine create(
      String[] args, StandardStreams streams, Map<String, String> environment) {
    FunesCommand root = new FunesCommand(environment, streams.in());
    CommandLine commandLine = new CommandLine(root);
    addCommands(commandLine, args, streams);
    ClientNames.addTo(commandLine);
    commandLine
        .setCaseInsensitiveEnumValuesAllowed(true)
        // Otherwise picocli treats a value such as -100 as an unknown option.
        .setUnmatchedOptionsAllowedAsOptionParameters(true)
        .setUsageHelpAutoWidth(true)
        .setExecutionStrategy(parsed -> execute(root, parsed))
        .setParameterExceptionHandler(ErrorPrinter::printUsageError)
        .setExecutionExceptionHandler(new ErrorPrinter(root)::printFailure)
        .setOut(new PrintWriter(new OutputStreamWriter(streams.out(), StandardCharsets.UTF_8)));
    ArgumentRules.configure(commandLine);
    streams.checkOutputOf(commandLine);
    documentExitCodes(commandLine);
    CommandHelp.shorten(commandLine);
    return commandLine;
  }

  private static void addCommands(CommandLine commandLine, String[] args, StandardStreams streams) {
    String first = CommandWord.of(args);
    Map<String, Supplier<Object>> commands = commands(streams);
    Supplier<Object> typed = commands.get(first);
    if (typed != null) {
      commandLine.addSubcommand(first, typed.get());
    } else if (!VERSION_OPTIONS.contains(first)) {
      commands.forEach((name, command) -> commandLine.addSubcommand(name, command.get()));
      commandLine.addSubcommand("help", new HelpCommand());
      commandLine.addSubcommand("generate-completion", new CompletionCommand());
    }
  }

  private static int execute(FunesCommand root, ParseResult parsed) {
    ParseResult command = parsed.subcommand();
    if (command != null) {
      rejectConnectionOptions(parsed, command.commandSpec());
      if (NODE_COMMANDS.contains(command.commandSpec().name()) && !command.isUsageHelpRequested()) {
        NodeLog.applyFormat(command);
      }
    }
    ClientNames.resolve(parsed.asCommandLineList().getLast().getCommandSpec());
    try {
      return new RunLast().execute(parsed);
    } finally {
      root.finish();
    }
  }

  /** Ignoring these options would suggest that a node uses the given address or certificate. */
  private static void rejectConnectionOptions(ParseResult root, CommandSpec command) {
    boolean isNode = NODE_COMMANDS.contains(command.name());
    if (!isNode && !FILE_COMMANDS.contains(command.name())) {
      return;
    }
    for (String option :
        Stream.concat(ConnectionSetting.options().stream(), Stream.of("--profile")).toList()) {
      if (root.hasMatchedOption(option)) {
        throw new ParameterException(
            command.commandLine(),
            "%s is for client commands; '%s' %s"
                .formatted(option, command.name(), isNode ? "runs a node" : "works on files"));
      }
    }
  }

  /** True when the arguments run a node, which logs. */
  static boolean isNode(String[] args) {
    return NODE_COMMANDS.contains(CommandWord.of(args));
  }

  private static Map<String, Supplier<Object>> commands(StandardStreams streams) {
    Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
    commands.put("dev", DevCommand::new);
    commands.put("server", ServerCommand::new);
    commands.put("topic", TopicCommand::new);
    commands.put("produce", () -> new ProduceCommand(streams));
    commands.put("consume", () -> new ConsumeCommand(streams));
    commands.put("request", () -> new RequestCommand(streams));
    commands.put("reply", ReplyCommand::new);
    commands.put("replay", () -> new ReplayCommand(streams));
    commands.put("get", () -> new GetKeyCommand(streams));
    commands.put("sql", () -> new SqlCommand(streams));
    commands.put("group", GroupCommand::new);
    commands.put("offsets", () -> OffsetsCommand.create(streams));
    commands.put("queue", () -> QueueCommand.create(streams));
    commands.put("exchange", ExchangeCommand::new);
    commands.put("policy", PolicyCommand::new);
    commands.put("session", SessionCommand::new);
    commands.put("connection", ConnectionCommand::new);
    commands.put("schema", SchemaCommand::new);
    commands.put("export", ExportDefinitionsCommand::new);
    commands.put("apply", ApplyDefinitionsCommand::new);
    commands.put("transaction", TransactionCommand::new);
    commands.put("cluster", ClusterCommand::new);
    commands.put("backup", BackupCommand::new);
    commands.put("restore", RestoreCommand::new);
    commands.put("recover", RecoverCommand::new);
    commands.put("mirror", MirrorCommand::new);
    commands.put("tier", TierCommand::new);
    commands.put("top", TopCommand::new);
    commands.put("trace", TraceCommand::new);
    commands.put("explain", ExplainCommand::new);
    commands.put("doctor", DoctorCommand::new);
    commands.put("user", () -> UserCommand.create(streams));
    commands.put("acl", AclCommand::new);
    commands.put("role", RoleCommand::new);
    commands.put("route", RouteCommand::new);
    commands.put("quota", QuotaCommand::new);
    commands.put("login", LoginCommand::new);
    commands.put("logout", LogoutCommand::new);
    commands.put("token", TokenCommand::new);
    commands.put("profile", ProfileCommand::new);
    commands.put("security", SecurityCommand::new);
    commands.put("perf", PerfCommand::new);
    commands.put("dump", () -> new DumpCommand(streams));
    commands.put("verify", VerifyCommand::new);
    commands.put("cache", CacheCommand::new);
    commands.put("version", VersionCommand::new);
    return commands;
  }

  private static void documentExitCodes(CommandLine commandLine) {
    Map<String, String> codes = new LinkedHashMap<>();
    codes.put(Integer.toString(ExitCode.OK), "success");
    codes.put(Integer.toString(ExitCode.FAILED), "failure");
    codes.put(Integer.toString(ExitCode.USAGE), "invalid arguments or input");
    codes.put(
        Integer.toString(ExitCode.NOT_FOUND),
        "the named topic, group, queue, backup, file or other object does not exist");
    codes.put(
        Integer.toString(ExitCode.CONFLICT),
        "conflict: already exists, or in use by another client or operation");
    codes.put(
        Integer.toString(ExitCode.UNREACHABLE),
        "cluster unreachable or unavailable, timeout, or disk full");
    codes.put(Integer.toString(ExitCode.NO_REPLY), "timed out waiting for the reply to a request");
    codes.put(
        Integer.toString(ExitCode.DENIED), "TLS or authentication failed, or permission denied");
    codes.put(Integer.toString(ExitCode.UNHEALTHY), "the cluster is not healthy");
    codes.put(Integer.toString(ExitCode.NOT_ALLOWED), "acl test: the rules deny the operation");
    codes.put("130", "interrupted by Ctrl-C");
    commandLine
        .getCommandSpec()
        .usageMessage()
        .exitCodeListHeading("%nExit codes:%n")
        .exitCodeList(codes);
  }
}
