package dev.funes.kafka.api;

/**
 * Whether the client on a connection has named its software in ApiVersions (KIP-511). Call these
 * methods only from a handler method.
 */
public final class ClientSoftware implements AutoCloseable {
  private boolean named;

  private ClientSoftware() {}

  public static void markNamed(KafkaRequest request) {
    of(request).named = true;
  }

  public static boolean isNamed(KafkaRequest request) {
    return of(request).named;
  }

  private static ClientSoftware of(KafkaRequest request) {
    return request.state(ClientSoftware.class, ClientSoftware::new);
  }

  @Override
  public void close() {}
}
