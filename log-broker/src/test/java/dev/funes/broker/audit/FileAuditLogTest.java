package dev.funes.broker.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.PeerClient;
import dev.funes.broker.RequestContext;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.broker.quota.ConnectionQuota;
import dev.funes.broker.quota.NodeLoad;
import dev.funes.security.Operation;
import dev.funes.security.Principal;
import dev.funes.security.Resource;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileAuditLogTest {
  private static final Principal ALICE =
      new Principal("alice", Principal.Kind.PASSWORD, Principal.NEVER, 1);
  private static final BrokerConnection CONNECTION = connection("10.0.0.1");
  private static final RequestContext CONTEXT = RequestContext.ofClient(ALICE, CONNECTION);

  @TempDir Path directory;
  private volatile Instant now = Instant.parse("2030-01-02T03:04:05Z");
  private Path path;
  private AuditFile file;
  private FileAuditLog log;

  @BeforeEach
  void create() {
    path = directory.resolve("audit/audit.log");
    file = new AuditFile(path, AuditFile.BYTES_MAX);
    log = new FileAuditLog(file, () -> now);
  }

  @AfterEach
  void close() throws IOException {
    log.close();
    file.close();
  }

  @Test
  void writesEachKindOfEventToAFileThatOnlyItsOwnerCanRead() throws IOException {
    log.start();
    log.authenticated(CONNECTION, "PLAIN", ALICE);
    log.rejected(CONNECTION, "PLAIN", "bob", "wrong password");
    log.denied(CONTEXT, Operation.READ, Resource.group("billing"));
    log.adminCall(CONTEXT, "CreateTopic", Resource.topic("orders"), "partitions=3", "ok", "");

    await().until(() -> Files.readAllLines(path).size() == 4);

    String line =
        """
        {"time":"2030-01-02T03:04:05.000Z","event":"%s","principal":"%s","client":"10.0.0.1",\
        "listener":"grpc","action":"%s","resource":"%s","result":"%s","detail":"%s","count":1}\
        """;
    assertThat(Files.readAllLines(path))
        .containsExactly(
            line.formatted("authenticated", "alice", "PLAIN", "", "ok", ""),
            line.formatted(
                "authentication-failed", "bob", "PLAIN", "", "UNAUTHENTICATED", "wrong password"),
            line.formatted("denied", "alice", "READ", "group:billing", "PERMISSION_DENIED", ""),
            line.formatted("admin", "alice", "CreateTopic", "topic:orders", "ok", "partitions=3"));
    assertThat(permissions(path)).isEqualTo("rw-------");
  }

  @Test
  void escapesAndTruncatesUserText() throws IOException {
    String name =
        "a\"}\n{\\"
            + new String(new int[] {0, 0x1b, 0x0d, 0x85, 0x2028, 0x202e, 0x2066, 0x1f600}, 0, 8);
    log.rejected(CONNECTION, "PLAIN", name, "x".repeat(1 << 20));
    log.flush(true);

    assertThat(Files.readString(path)).matches("[ -~]+\n").hasSizeLessThan(1_000);
    assertThat(lines().getFirst())
        .containsEntry("principal", name)
        .containsEntry("detail", "x".repeat(AuditEvent.TEXT_LENGTH_MAX) + "...");
  }

  @Test
  void summarizesRepeatsAtTheEndOfTheWindowAndOnClose() throws IOException {
    deny(500);
    log.flush(false);
    assertThat(values("count")).containsExactly("1");

    now = now.plus(AuditQueue.WINDOW);
    log.flush(false);
    assertThat(values("count")).containsExactly("1", "499");

    log.start();
    deny(3);
    log.close();
    assertThat(values("count")).containsExactly("1", "499", "1", "2");
  }

  @Test
  void aFloodFromOneAddressIsCountedAndHidesNoOtherEvent() throws IOException {
    for (int i = 0; i < 50_000; i++) {
      log.rejected(CONNECTION, "PLAIN", "guess-" + i, "wrong password");
    }
    log.rejected(connection("10.0.0.2"), "PLAIN", "bob", "wrong password");
    log.flush(true);

    assertThat(values("principal")).hasSize(AuditQueue.DISTINCT_PER_SOURCE_MAX + 2).contains("bob");
    assertThat(lines().getLast())
        .containsEntry("event", "dropped")
        .containsEntry("detail", "authentication-failed")
        .containsEntry("count", "" + (50_000 - AuditQueue.DISTINCT_PER_SOURCE_MAX));
  }

  @Test
  void aFloodFromManyAddressesDisplacesNoAdminCall() throws IOException {
    for (int i = 0; i < 2 * AuditQueue.WAITING_MAX; i++) {
      log.rejected(connection("10.1." + i / 256 + "." + i % 256), "PLAIN", "bob", "");
    }
    adminCalls(2);
    log.flush(true);

    assertThat(values("event"))
        .hasSize(AuditQueue.DISTINCT_MAX + 3)
        .endsWith("admin", "admin", "dropped");
  }

  @Test
  void countsAdminCallsThatExceedTheQueue() {
    AuditQueue queue = new AuditQueue(() -> now);
    for (int i = 0; i < AuditQueue.WAITING_MAX + 7; i++) {
      queue.add(new AuditEvent(AuditEvent.Kind.ADMIN, "alice", "", "", "", "", "ok", "", ""));
    }

    assertThat(queue.take(true))
        .hasSize(AuditQueue.WAITING_MAX + 1)
        .endsWith(new AuditLine(now, AuditEvent.Kind.ADMIN, null, 7));
  }

  @Test
  void rotatesAndKeepsALimitedNumberOfFiles() throws IOException {
    file = new AuditFile(path, 500);
    log = new FileAuditLog(file, () -> now);
    adminCalls(30);
    log.flush(true);

    List<String> details = new ArrayList<>();
    for (int age = AuditFile.FILES_MAX - 1; age >= 0; age--) {
      Path each = age == 0 ? path : path.resolveSibling("audit.log." + age);
      assertThat(Files.size(each)).isLessThanOrEqualTo(500);
      assertThat(permissions(each)).isEqualTo("rw-------");
      lines(each).forEach(line -> details.add(line.get("detail")));
    }
    assertThat(details).isEqualTo(IntStream.range(14, 30).mapToObj(String::valueOf).toList());
    assertThat(path.resolveSibling("audit.log." + AuditFile.FILES_MAX)).doesNotExist();
  }

  @Test
  void continuesAnExistingFileOnANewLineAndRestrictsIt() throws IOException {
    Files.createDirectories(directory.resolve("audit"));
    Files.writeString(path, "{\"time\":");
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));
    adminCalls(1);
    log.flush(true);

    assertThat(Files.readAllLines(path)).hasSize(2).startsWith("{\"time\":");
    assertThat(permissions(path)).isEqualTo("rw-------");
  }

  @Test
  void countsTheEventsThatAreLostWhileTheFileIsUnwritable() throws IOException {
    file.open();
    Files.delete(path);
    Files.createDirectory(path);
    adminCalls(3);
    log.flush(true);
    Files.delete(path);
    adminCalls(1);
    log.flush(true);

    assertThat(values("event")).containsExactly("admin", "dropped");
    assertThat(values("count")).containsExactly("1", "3");
  }

  @Test
  void rejectsAnUnusablePathAtTheStart() throws IOException {
    log.start();
    Path other = Files.writeString(directory.resolve("other"), "unchanged");
    Path link = Files.createSymbolicLink(directory.resolve("link"), other);

    Map.of(
            path,
            "another running node writes to it",
            directory,
            "it is not a regular file",
            link,
            "it is not a regular file",
            other.resolve("audit.log"),
            "FileAlreadyExists " + other)
        .forEach((unusable, reason) ->
            assertThatThrownBy(new FileAuditLog(unusable, () -> now)::start)
                .hasMessage(
                    "cannot use the audit log %s (security.audit-log): %s", unusable, reason));
    assertThat(other).hasContent("unchanged");
  }

  private void deny(int times) {
    for (int i = 0; i < times; i++) {
      log.denied(CONTEXT, Operation.WRITE, Resource.topic("orders"));
    }
  }

  private void adminCalls(int count) {
    for (int i = 0; i < count; i++) {
      log.adminCall(CONTEXT, "CreateUser", Resource.CLUSTER, "" + i, "ok", "");
    }
  }

  private List<String> values(String field) throws IOException {
    return lines().stream().map(line -> line.getOrDefault(field, "")).toList();
  }

  private List<Map<String, String>> lines() throws IOException {
    return lines(path);
  }

  private static List<Map<String, String>> lines(Path file) throws IOException {
    List<Map<String, String>> lines = new ArrayList<>();
    try (JsonParser json = new JsonFactory().createParser(file.toFile())) {
      while (json.nextToken() != null) {
        Map<String, String> fields = new HashMap<>();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
          json.nextToken();
          fields.put(name, json.getText());
        }
        lines.add(fields);
      }
    }
    return lines;
  }

  private static String permissions(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  private static BrokerConnection connection(String host) {
    PeerClient unused =
        (PeerClient)
            Proxy.newProxyInstance(
                PeerClient.class.getClassLoader(),
                new Class<?>[] {PeerClient.class},
                (_, method, _) -> {
                  throw new AssertionError(method);
                });
    NodeLoad load = new NodeLoad(new BrokerLimits(1, 1, 1, 1, 1, 1, 1));
    return new BrokerConnection("grpc", host, new ConnectionQuota(load), unused);
  }
}
