package dev.funes.testkit;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A Funes node for tests. It serves every protocol on free loopback ports, without authentication.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final FunesServer funes = FunesServer.create();
 * }</pre>
 *
 * <p>In a static field, the tests of a class and its nested classes share one server. In an
 * instance field, each test gets a new one. To share a server among classes, call {@link #start}.
 *
 * <p>The server is a separate process that needs Java 25 or newer. If the tests run on an older
 * version, the usual installation directories are searched. The system property {@code
 * funes.java.home} or the environment variable {@code FUNES_JAVA_HOME} selects an installation.
 *
 * <p>Methods that return an address or the log throw {@link IllegalStateException} unless the
 * server has been started. This class is thread-safe.
 */
public final class FunesServer
    implements AutoCloseable,
        BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback {
  private final List<Path> definitions;
  private @Nullable ServerProcess process;

  /** The id of the test or class for which JUnit started the server. */
  private @Nullable String owner;

  private FunesServer(List<Path> definitions) {
    this.definitions = definitions;
  }

  /** Defines an empty server, without starting it. */
  public static FunesServer create() {
    return new FunesServer(List.of());
  }

  /**
   * Returns a copy, not yet started, that creates the topics, queues and other definitions of a
   * file when it starts. Several files are applied in order.
   *
   * @param file in a format that {@code funes apply} accepts
   */
  public FunesServer withDefinitions(Path file) {
    return new FunesServer(
        Stream.concat(definitions.stream(), Stream.of(file.toAbsolutePath())).toList());
  }

  /**
   * Starts the server unless it is running, and waits until it is ready. It runs until {@link
   * #close} is called or this JVM ends.
   *
   * @return this server
   * @throws IllegalStateException if Java 25 is not found, the definitions are invalid, or the
   *     server is not ready within two minutes
   */
  public synchronized FunesServer start() {
    if (process == null) {
      process = ServerProcess.start(definitions);
    }
    return this;
  }

  /** Returns the {@code host:port} for the Funes Java client and the {@code funes} command. */
  public String address() {
    return started().address("grpc");
  }

  /** Returns the value for Kafka's {@code bootstrap.servers}. */
  public String kafkaBootstrapServers() {
    return started().address("kafka");
  }

  /** Returns {@code amqp://host:port}, for RabbitMQ clients. */
  public URI amqpUri() {
    return uri("amqp", "amqp");
  }

  /** Returns the endpoint for SQS and SNS clients, which may use any region and credentials. */
  public URI awsEndpoint() {
    return uri("http", "aws");
  }

  /** Returns {@code tcp://host:port}, for MQTT clients. */
  public URI mqttUri() {
    return uri("tcp", "mqtt");
  }

  /** Returns {@code tcp://host:port}, for STOMP clients. */
  public URI stompUri() {
    return uri("tcp", "stomp");
  }

  /** Returns the address of the HTTP API and the console. */
  public URI httpUri() {
    return uri("http", "http");
  }

  /** Returns the value for {@code schema.registry.url}. */
  public String schemaRegistryUrl() {
    return httpUri().toString();
  }

  /** Returns the last 64 KiB of the server's warnings and errors. They are never printed. */
  public String log() {
    return started().log();
  }

  /** Stops the server if it is running, and deletes its data. */
  @Override
  public synchronized void close() {
    ServerProcess stopping = process;
    process = null;
    owner = null;
    if (stopping != null) {
      stopping.close();
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    startFor(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    startFor(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    closeFor(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    closeFor(context);
  }

  private synchronized void startFor(ExtensionContext context) {
    if (process == null) {
      start();
      owner = context.getUniqueId();
    }
  }

  private synchronized void closeFor(ExtensionContext context) {
    if (context.getUniqueId().equals(owner)) {
      close();
    }
  }

  private URI uri(String scheme, String listener) {
    return URI.create(scheme + "://" + started().address(listener));
  }

  private synchronized ServerProcess started() {
    if (process == null) {
      throw new IllegalStateException(
          "the Funes server is not running; register it with @RegisterExtension, or call start()");
    }
    return process;
  }
}
