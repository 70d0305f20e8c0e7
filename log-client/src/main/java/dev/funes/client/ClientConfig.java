package dev.funes.client;

import dev.funes.record.Compression;
import dev.funes.record.RecordBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Settings shared by all clients. Immutable; create one with {@link #builder()}. The methods of
 * {@link Builder} describe each setting with its default and range.
 *
 * @param servers the bootstrap addresses
 * @param security the TLS settings and credentials
 * @param requestTimeout the time limit for one request, including retries
 * @param deliveryTimeout how long producers and consumers retry after transient failures
 * @param maxBlock how long {@link Producer#send} waits for buffer space
 * @param linger how long a batch waits for more records
 * @param lingerAdapts whether the wait depends on the batches in flight; true unless {@link
 *     Builder#linger} was called
 * @param batchBytes the size at which a batch is ready to send
 * @param recordBytesMax the maximum encoded size of a record
 * @param compression the codec for produced batches
 * @param bufferBytes the maximum size of a producer's unacknowledged records
 * @param inFlightPerPartition the maximum number of batches in flight per partition
 * @param prefetchBytes how much a consumer fetches ahead of {@link Consumer#poll}
 * @param fetchResponseBytesMax the size limit of one fetch response
 * @param offsetReset what a consumer does when its position is out of range
 * @param isolation which records of transactions consumers get
 */
public record ClientConfig(
    List<ServerAddress> servers,
    ClientSecurity security,
    Duration requestTimeout,
    Duration deliveryTimeout,
    Duration maxBlock,
    Duration linger,
    boolean lingerAdapts,
    int batchBytes,
    int recordBytesMax,
    Compression compression,
    long bufferBytes,
    int inFlightPerPartition,
    long prefetchBytes,
    int fetchResponseBytesMax,
    OffsetReset offsetReset,
    Isolation isolation) {
  private static final int BATCH_BYTES_MIN = 1 << 10;
  private static final int BATCH_BYTES_MAX = 4 << 20;
  private static final int IN_FLIGHT_MAX = 5;

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a value is out of range; the message names the setting
   */
  public ClientConfig {
    servers = List.copyOf(servers);
    if (servers.isEmpty()) {
      throw new IllegalArgumentException("servers: at least one address is required");
    }
    positive("requestTimeout", requestTimeout);
    positive("deliveryTimeout", deliveryTimeout);
    within("maxBlock", maxBlock.toMillis(), 0, Long.MAX_VALUE);
    within("linger", linger.toMillis(), 0, Integer.MAX_VALUE);
    within("batchBytes", batchBytes, BATCH_BYTES_MIN, BATCH_BYTES_MAX);
    within("recordBytesMax", recordBytesMax, 1, RecordBatch.BYTES_MAX);
    int bufferBytesMin = Math.max(batchBytes, Math.min(recordBytesMax, 1 << 20));
    within("bufferBytes", bufferBytes, bufferBytesMin, Long.MAX_VALUE);
    within("inFlightPerPartition", inFlightPerPartition, 1, IN_FLIGHT_MAX);
    within("fetchResponseBytesMax", fetchResponseBytesMax, 1, 64 << 20);
    within("prefetchBytes", prefetchBytes, fetchResponseBytesMax, 1L << 30);
  }

  ClientConfig withOffsetReset(OffsetReset policy) {
    return toBuilder().offsetReset(policy).build();
  }

  /** Returns a builder with the default settings. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns a builder initialized with these settings. */
  public Builder toBuilder() {
    Builder builder = new Builder();
    builder.servers = servers;
    builder.security = security;
    builder.isolation = isolation;
    builder.requestTimeout = requestTimeout;
    builder.deliveryTimeout = deliveryTimeout;
    builder.maxBlock = maxBlock;
    builder.linger = linger;
    builder.lingerAdapts = lingerAdapts;
    builder.batchBytes = batchBytes;
    builder.recordBytesMax = recordBytesMax;
    builder.compression = compression;
    builder.bufferBytes = bufferBytes;
    builder.inFlightPerPartition = inFlightPerPartition;
    builder.prefetchBytes = prefetchBytes;
    builder.fetchResponseBytesMax = fetchResponseBytesMax;
    builder.offsetReset = offsetReset;
    return builder;
  }

  /** Returns whether clients connect with TLS. */
  public boolean usesTls() {
    return security.tls;
  }

  private static void positive(String name, Duration value) {
    within(name, value.toMillis(), 1, Long.MAX_VALUE);
  }

  private static void within(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          max == Long.MAX_VALUE
              ? "%s: %d is less than %d".formatted(name, value, min)
              : "%s: %d is not between %d and %d".formatted(name, value, min, max));
    }
  }

  /**
   * Builds a {@link ClientConfig}. Every setting has a default, and {@link #build()} checks the
   * ranges. Not thread-safe.
   */
  public static final class Builder {
    private List<ServerAddress> servers =
        List.of(new ServerAddress("localhost", ServerAddress.DEFAULT_PORT));
    private ClientSecurity security = ClientSecurity.PLAINTEXT;
    private Duration requestTimeout = Duration.ofSeconds(10);
    private Duration deliveryTimeout = Duration.ofMinutes(2);
    private Duration maxBlock = Duration.ofSeconds(60);
    private Duration linger = Duration.ofMillis(5);
    private boolean lingerAdapts = true;
    private int batchBytes = 64 << 10;
    private int recordBytesMax = RecordBatch.BYTES_MAX;
    private Compression compression = Compression.LZ4;
    private long bufferBytes = 16L << 20;
    private int inFlightPerPartition = IN_FLIGHT_MAX;
    private long prefetchBytes = 8L << 20;
    private int fetchResponseBytesMax = 1 << 20;
    private OffsetReset offsetReset = OffsetReset.ERROR;
    private Isolation isolation = Isolation.READ_COMMITTED;

    private Builder() {}

    /**
     * Sets the bootstrap addresses from a comma-separated list such as {@code a:7070,b:7070}.
     *
     * @throws IllegalArgumentException if an address is malformed; see {@link ServerAddress#parse}
     */
    public Builder servers(String addresses) {
      return servers(ServerAddress.parseAll(addresses));
    }

    /**
     * Sets the bootstrap addresses, from which the client discovers the other nodes. At least one
     * is required. The default is {@code localhost:7070}.
     */
    public Builder servers(List<ServerAddress> addresses) {
      servers = List.copyOf(addresses);
      return this;
    }

    /**
     * Connects with TLS and trusts the system's root certificates. The default is plaintext. A
     * node's certificate must always contain the host name or IP address that the client uses.
     */
    public Builder tls() {
      security = security.withTls(null);
      return this;
    }

    /**
     * Connects with TLS and trusts only the certificate authorities in a PEM file.
     *
     * @throws IllegalArgumentException if the file cannot be used; the message gives the cause
     */
    public Builder tls(Path caFile) {
      var unused = PemFiles.certificates(caFile);
      security = security.withTls(caFile);
      return this;
    }

    /**
     * Authenticates with a client certificate, and turns TLS on. Both files are PEM, and can be the
     * same file. The key must not be encrypted. New connections use renewed files.
     *
     * @throws IllegalArgumentException if a file cannot be used; the message gives the cause
     */
    public Builder certificate(Path certificateFile, Path keyFile) {
      var unused = PemFiles.privateKey(keyFile, PemFiles.certificates(certificateFile).get(0));
      security = security.with(new ClientSecurity.CertificateFiles(certificateFile, keyFile));
      return this;
    }

    /**
     * Authenticates with a password, and turns TLS on. It replaces a token, and takes precedence
     * over a client certificate.
     *
     * @throws IllegalArgumentException if a value is empty, or the user name contains a colon
     */
    public Builder password(String user, String password) {
      security = security.with(new AuthorizationHeader.Password(user, password));
      return this;
    }

    /**
     * Authenticates with a signed token, and turns TLS on. It replaces a password, and takes
     * precedence over a client certificate.
     *
     * <p>The supplier is called for every request, also on the network thread. It must be
     * thread-safe and return promptly, so it should cache the token and renew it before it expires.
     * Streams then move to the new token without an error.
     */
    public Builder token(Supplier<String> supplier) {
      security = security.with(new AuthorizationHeader.Token(supplier));
      return this;
    }

    /**
     * Sets the time limit for one request, including retries. A producer that gets no response to a
     * batch within this time reconnects and resends it. The default is 10 seconds, and the minimum
     * is 1 ms.
     */
    public Builder requestTimeout(Duration timeout) {
      requestTimeout = timeout;
      return this;
    }

    /**
     * Sets how long a producer retries a batch or a topic lookup, and how long a consumer retries a
     * failed fetch or looks for its group's coordinator. The default is 120 seconds, and the
     * minimum is 1 ms.
     */
    public Builder deliveryTimeout(Duration timeout) {
      deliveryTimeout = timeout;
      return this;
    }

    /**
     * Sets how long {@link Producer#send} waits for buffer space before the record fails with
     * TIMEOUT. The default is 60 seconds. With 0 it does not wait.
     */
    public Builder maxBlock(Duration timeout) {
      maxBlock = timeout;
      return this;
    }

    /**
     * Sets a fixed time for which a batch waits for more records. With 0, batches are sent
     * immediately.
     *
     * <p>By default the linger is adaptive. A batch is sent immediately if the producer has nothing
     * in flight. It waits up to 20 ms while batches are in flight to the same node, and up to 5 ms
     * while they are in flight only to other nodes.
     */
    public Builder linger(Duration duration) {
      linger = duration;
      lingerAdapts = false;
      return this;
    }

    /**
     * Sets the size at which a batch is ready to send, from 1 KiB to 4 MiB. The default is 64 KiB.
     *
     * <p>A batch that has to wait behind others of its partition keeps growing, to 16 times this
     * size or 1 MiB, whichever is less. Batches also grow while more than half of the buffer is in
     * use, unless the linger exceeds 20 ms.
     */
    public Builder batchBytes(int bytes) {
      batchBytes = bytes;
      return this;
    }

    /**
     * Sets the maximum encoded size of a record before compression, from 1 byte to 33 MiB. A larger
     * record fails with RECORD_TOO_LARGE without being sent. The default is 33 MiB, which leaves
     * the limit to the nodes and the topic.
     */
    public Builder recordBytesMax(int bytes) {
      recordBytesMax = bytes;
      return this;
    }

    /**
     * Sets the codec for produced batches. The default is LZ4. A batch that does not get smaller is
     * sent uncompressed, and the producer then skips compression for some batches.
     */
    public Builder compression(Compression codec) {
      compression = codec;
      return this;
    }

    /**
     * Sets the maximum size of a producer's unacknowledged records. {@link Producer#send} blocks
     * while the buffer is full. The default is 16 MiB, and the minimum is the larger of the batch
     * size and the maximum record size, of which at most 1 MiB counts. A record that is larger than
     * the buffer waits until the buffer is empty. Atomic appends have a separate buffer of the same
     * size, but at least 4 MiB.
     */
    public Builder bufferBytes(long bytes) {
      bufferBytes = bytes;
      return this;
    }

    /**
     * Sets the maximum number of batches in flight per partition, from 1 to 5. The default is 5,
     * which is how many batches a node remembers in order to detect duplicates.
     */
    public Builder inFlightPerPartition(int batches) {
      inFlightPerPartition = batches;
      return this;
    }

    /**
     * Sets how much a consumer fetches ahead of {@link Consumer#poll}, from the fetch response size
     * to 1 GiB. The default is 8 MiB. Each connection's flow-control window can hold another 4 MiB.
     */
    public Builder prefetchBytes(long bytes) {
      prefetchBytes = bytes;
      return this;
    }

    /**
     * Sets the size limit of one fetch response, from 1 byte to 64 MiB. A larger batch is still
     * delivered. The default is 1 MiB.
     */
    public Builder fetchResponseBytesMax(int bytes) {
      fetchResponseBytesMax = bytes;
      return this;
    }

    /**
     * Sets what a consumer does when its position is out of range, or its topic was deleted and
     * re-created. The default is {@link OffsetReset#ERROR}.
     */
    public Builder offsetReset(OffsetReset policy) {
      offsetReset = policy;
      return this;
    }

    /**
     * Sets which records of transactions consumers and replays get, and whether their end of a
     * partition is the stable offset or the end offset. The default is {@link
     * Isolation#READ_COMMITTED}.
     */
    public Builder isolation(Isolation level) {
      isolation = Objects.requireNonNull(level, "isolation");
      return this;
    }

    /**
     * Returns the configuration.
     *
     * @throws IllegalArgumentException if a value is out of range; the message names the setting
     */
    public ClientConfig build() {
      return new ClientConfig(
          servers,
          security,
          requestTimeout,
          deliveryTimeout,
          maxBlock,
          linger,
          lingerAdapts,
          batchBytes,
          recordBytesMax,
          compression,
          bufferBytes,
          inFlightPerPartition,
          prefetchBytes,
          fetchResponseBytesMax,
          offsetReset,
          isolation);
    }
  }
}
