package dev.funes.proto;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;

/** The header with which a Produce stream asks to be notified while its quota delays it. */
public final class ThrottleNotices {
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("funes-throttle-notices", Metadata.ASCII_STRING_MARSHALLER);

  private ThrottleNotices() {}

  /** Returns a channel whose calls ask for notices. */
  public static Channel request(Channel channel) {
    Metadata headers = new Metadata();
    headers.put(HEADER, "1");
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  public static boolean areRequested(Metadata headers) {
    return headers.containsKey(HEADER);
  }
}
