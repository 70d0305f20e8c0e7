package dev.funes.raft.ratis;

import dev.funes.raft.entries.EntryTls;
import dev.funes.security.tls.NodeTls;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/**
 * Mutual TLS on the Raft port. Ratis has no authorization of its own, so only the certificates of
 * this cluster's nodes are accepted.
 */
final class RatisTls {
  private static final String ENTRY_TLS = EntryTls.class.getName();

  private RatisTls() {}

  /** Adds TLS to the calls of a Ratis server, and returns the context for its port. */
  static SslContext configure(Parameters parameters, NodeTls tls) {
    GrpcTlsConfig config =
        GrpcTlsConfig.newBuilder()
            .setKeyManager(tls.keyManager())
            .setTrustManager(tls.nodeTrustManager())
            .setMutualTls(true)
            .setSslProvider(SslProvider.JDK)
            .setProtocols(NodeTls.TLS_1_3)
            .setCipherSuites(NodeTls.CIPHER_SUITES)
            .build();
    if (tls.mode().connectsWithTls()) {
      GrpcConfigKeys.TLS.setConf(parameters, config);
      parameters.put(ENTRY_TLS, new EntryTls(tls), EntryTls.class);
    }
    return GrpcUtil.buildSslContextForServer(config);
  }

  /** The context in which a leader starts its calls, so that their entry connections get TLS. */
  static Context appenderContext(Parameters parameters) {
    return Context.ROOT.withValue(EntryTls.CURRENT, parameters.get(ENTRY_TLS, EntryTls.class));
  }
}
