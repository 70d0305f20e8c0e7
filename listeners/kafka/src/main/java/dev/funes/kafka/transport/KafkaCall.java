package dev.funes.kafka.transport;

import dev.funes.broker.CommitConnection;
import dev.funes.broker.RequestContext;
import dev.funes.kafka.api.KafkaRequest;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** One request and its response. The fields that are not volatile belong to the event loop. */
final class KafkaCall implements KafkaRequest {
  final int correlationId;
  final long heapBytes;

  private final KafkaConnection connection;
  private final short version;
  private final String clientId;
  private final CommitConnection commitConnection;
  private volatile boolean omitted;
  private @Nullable ApiMessage response;
  private boolean done;
  private boolean admitsSameApi;
  private Runnable afterResponse = () -> {};

  KafkaCall(
      KafkaConnection connection,
      int correlationId,
      short version,
      String clientId,
      long heapBytes) {
    this.connection = connection;
    this.correlationId = correlationId;
    this.version = version;
    this.clientId = clientId;
    this.commitConnection = connection.commitConnection();
    this.heapBytes = heapBytes;
  }

  @Override
  public String listener() {
    return connection.listener();
  }

  @Override
  public short version() {
    return version;
  }

  @Override
  public String clientId() {
    return clientId;
  }

  @Override
  public RequestContext context() {
    return login().context();
  }

  @Override
  public CommitConnection commitConnection() {
    return commitConnection;
  }

  @Override
  public void proceed() {
    connection.proceed(this);
  }

  @Override
  public void proceedWithSameApi() {
    admitsSameApi = true;
  }

  @Override
  public void omitResponse() {
    omitted = true;
  }

  @Override
  public void afterResponse(Runnable action) {
    afterResponse = action;
  }

  @Override
  public boolean canSendFiles() {
    return connection.writesToSocket();
  }

  @Override
  public void disconnect() {
    connection.close();
  }

  @Override
  public void disconnect(String reason) {
    connection.close(reason);
  }

  @Override
  public <T extends AutoCloseable> T state(Class<T> type, Supplier<T> create) {
    return connection.state(type, create);
  }

  KafkaLogin login() {
    return connection.login();
  }

  void complete(@Nullable ApiMessage message) {
    response = message;
    done = true;
  }

  boolean admitsSameApi() {
    return admitsSameApi;
  }

  boolean isDone() {
    return done;
  }

  /** Returns null if nothing is to be sent. */
  @Nullable ApiMessage response() {
    return omitted ? null : response;
  }

  /** Reports that the response has been written or discarded. */
  void finish() {
    afterResponse.run();
  }
}
