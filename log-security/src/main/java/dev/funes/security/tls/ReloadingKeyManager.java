package dev.funes.security.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents the newest certificates of the node. Each reload has its own aliases, and the previous
 * ones stay available, so a handshake in flight never pairs a certificate with the wrong key.
 */
final class ReloadingKeyManager extends X509ExtendedKeyManager {
  private static final String NODE = "node-";
  private static final String SERVER = "server-";

  private final Map<String, Identity> byAlias = new ConcurrentHashMap<>();
  private volatile int generation;

  ReloadingKeyManager(Identity node, Identity server) {
    use(node, server);
  }

  /** A server presents {@code server} unless its peer asks for the node's certificate. */
  synchronized void use(Identity node, Identity server) {
    int next = generation + 1;
    byAlias.put(NODE + next, node);
    byAlias.put(SERVER + next, server);
    generation = next;
    byAlias.remove(NODE + (next - 2));
    byAlias.remove(SERVER + (next - 2));
  }

  private @Nullable String alias(String role, String... keyTypes) {
    String alias = role + generation;
    PrivateKey key = getPrivateKey(alias);
    return key != null && Arrays.asList(keyTypes).contains(key.getAlgorithm()) ? alias : null;
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    Identity identity = byAlias.get(alias);
    return identity == null ? null : identity.key();
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    Identity identity = byAlias.get(alias);
    return identity == null ? null : identity.chainArray();
  }

  @Override
  public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return alias(NODE, keyTypes);
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal[] issuers, SSLEngine engine) {
    return alias(NODE, keyTypes);
  }

  @Override
  public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return alias(SERVER, keyType);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal[] issuers, SSLEngine engine) {
    boolean asksForNode = NodeTls.NODE_PROTOCOL.equals(engine.getHandshakeApplicationProtocol());
    return alias(asksForNode ? NODE : SERVER, keyType);
  }

  @Override
  public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
    return getServerAliases(keyType, issuers);
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
    String alias = alias(NODE, keyType);
    return alias == null ? null : new String[] {alias};
  }
}
