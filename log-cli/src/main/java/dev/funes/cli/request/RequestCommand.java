package dev.funes.cli.request;

import dev.funes.cli.common.ArgumentRules;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.HeaderOptions;
import dev.funes.cli.common.InputFiles;
import dev.funes.cli.common.InterruptHandler;
import dev.funes.cli.common.StandardStreams;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextOptions;
import dev.funes.cli.common.TopicFinder;
import dev.funes.cli.common.WaitReason;
import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.ByteSink;
import dev.funes.cli.format.RecordFormat;
import dev.funes.cli.format.TypedBytes;
import dev.funes.client.Admin;
import dev.funes.client.Reply;
import dev.funes.client.RequestHeaders;
import dev.funes.client.RequestTimeoutException;
import dev.funes.client.Requester;
import dev.funes.record.Header;
import dev.funes.record.RecordBatch;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code funes request}. */
@Command(
    name = "request",
    description = {
      "Send a request to a topic, wait for the reply and print it.",
      "For this command, --timeout defaults to 30s. Requests and replies are stored as"
          + " records, so a reply that arrives after the timeout can still be read with"
          + " --await. The exit code is 6 if no reply arrives in time, and 1 for an error"
          + " reply."
    },
    footer = {
      "%nExamples:",
      "  funes request prices '{\"item\":\"lamp\"}'",
      "  funes request prices --timeout 2s -k lamp < question.json",
      "  funes request prices --await 01a2026d579c-3f86c23ec78f6fc4"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
public final class RequestCommand implements Callable<Integer> {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  /** Headers that users cannot set, because --await would then not find the reply. */
  private static final Set<String> RESERVED_HEADERS =
      Set.of(RequestHeaders.CORRELATION_ID, RequestHeaders.REPLY_TOPIC);

  private final StandardStreams streams;

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private HeaderOptions headers;
  @Mixin private TextOptions text;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "Request topic.")
  private String topic;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "BODY",
      converter = ArgumentRules.AnyBytes.class,
      description = "Request body. If omitted, the body is read from standard input.")
  private @Nullable String body;

  @Option(
      names = {"-k", "--key"},
      paramLabel = "KEY",
      converter = ArgumentRules.AnyBytes.class,
      description = "Request key, which determines the partition.")
  private @Nullable String key;

  @Option(
      names = "--await",
      paramLabel = "ID",
      description = "Do not send a request; wait for the reply with this correlation ID.")
  private @Nullable String awaited;

  @Option(
      names = {"-f", "--format"},
      paramLabel = "FORMAT",
      converter = ArgumentRules.AnyBytes.class,
      description =
          "Output format: json, raw or a format string, as in 'funes consume'. Default: the"
              + " reply value, with a trailing newline added if it is missing.")
  private @Nullable String format;

  public RequestCommand(StandardStreams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException {
    text.check();
    RecordFormat recordFormat = format == null ? null : RecordFormat.parse(format);
    if (awaited != null && (body != null || key != null || !headers.isEmpty())) {
      throw new ParameterException(
          spec.commandLine(),
          "--await cannot be used with BODY, -k or -H, because it sends no request");
    }
    try (Admin admin = connection.admin()) {
      var _ = TopicFinder.find(admin, topic);
    }
    String id = awaited == null ? Requester.newCorrelationId() : awaited;
    Duration timeout = connection.timeout(DEFAULT_TIMEOUT);
    try (Requester requester = Requester.open(connection.config().build(), connection.waiting());
        InterruptHandler interruption = InterruptHandler.listenUntil(() -> printResumeHint(id))) {
      CompletableFuture<Reply> reply =
          awaited == null ? send(requester, id, timeout) : requester.await(topic, id, timeout);
      Reply answer;
      try (WaitReason _ =
          connection.waiting().begin("a reply to the request on topic '" + topic + "'")) {
        answer = reply.join();
      }
      if (interruption.isRequested()) {
        return InterruptHandler.EXIT_CODE;
      }
      return print(answer, recordFormat);
    } catch (CompletionException e) {
      if (e.getCause() instanceof RequestTimeoutException timedOut) {
        throw noReply(timedOut);
      }
      throw e;
    }
  }

  private CompletableFuture<Reply> send(Requester requester, String id, Duration timeout)
      throws IOException {
    byte[] value = body == null ? readBody() : TypedBytes.encode(body);
    List<Header> all = new ArrayList<>(headers.parse(spec.commandLine()));
    for (Header header : all) {
      if (RESERVED_HEADERS.contains(header.name())) {
        throw new ParameterException(
            spec.commandLine(), "-H: " + header.name() + " is reserved; the command sets it");
      }
    }
    all.add(new Header(RequestHeaders.CORRELATION_ID, id.getBytes(StandardCharsets.UTF_8)));
    byte[] keyBytes = key == null ? null : TypedBytes.encode(key);
    return requester.request(topic, keyBytes, value, all, timeout);
  }

  private byte[] readBody() throws IOException {
    if (Terminal.onStandardInput()) {
      printMessage("enter the request body; press Ctrl-D to finish");
    }
    try {
      // The client rejects a value that is over the limit.
      return text.value(streams.in(), RecordBatch.BYTES_MAX);
    } catch (BadInputException e) {
      throw InputFiles.badLine("standard input", e);
    }
  }

  private int print(Reply reply, @Nullable RecordFormat recordFormat) throws IOException {
    ByteSink out = new ByteSink(streams.out());
    if (recordFormat != null) {
      recordFormat.write(reply.topic(), reply.partition(), reply.record(), out);
    } else if (!reply.isError()) {
      printValue(reply.value(), out);
    }
    out.flush();
    if (reply.isError()) {
      throw new CommandFailure(
          ExitCode.FAILED, "the replier returned an error: " + reply.errorMessage());
    }
    return ExitCode.OK;
  }

  private static void printValue(byte @Nullable [] value, ByteSink out) throws IOException {
    byte[] bytes = value == null ? new byte[0] : value;
    out.write(bytes);
    if (bytes.length == 0 || bytes[bytes.length - 1] != '\n') {
      out.write('\n');
    }
  }

  private CommandFailure noReply(RequestTimeoutException timedOut) {
    String repliers = ReplierDiagnosis.describe(connection, topic, timedOut.request());
    return new CommandFailure(
        ExitCode.NO_REPLY,
        timedOut.getMessage() + repliers,
        "funes request " + topic + " --await " + timedOut.correlationId(),
        timedOut);
  }

  /** Prints how to get the reply after Ctrl-C, even without a terminal. */
  private boolean printResumeHint(String id) {
    PrintWriter err = spec.commandLine().getErr();
    err.println("interrupted; to get the reply: funes request " + topic + " --await " + id);
    err.flush();
    return true;
  }

  private void printMessage(String words) {
    if (Terminal.onStandardError()) {
      spec.commandLine().getErr().println(words);
      spec.commandLine().getErr().flush();
    }
  }
}
