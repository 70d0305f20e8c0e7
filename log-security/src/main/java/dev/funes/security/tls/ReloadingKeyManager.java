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
 * Presents the newest certificate of the node. Each reload has its own alias, and the previous one
 * stays available, so a handshake in flight never pairs a certificate with the wrong key.
 */
final class ReloadingKeyManager extends X509ExtendedKeyManager {
  private final Map<String, KeyMaterial> byAlias = new ConcurrentHashMap<>();
  private volatile int generation;

  ReloadingKeyManager(KeyMaterial first) {
    byAlias.put(Integer.toString(generation), first);
  }

  synchronized void use(KeyMaterial material) {
    int next = generation + 1;
    byAlias.put(Integer.toString(next), material);
    generation = next;
    byAlias.remove(Integer.toString(next - 2));
  }

  private @Nullable String alias(String... keyTypes) {
    String alias = Integer.toString(generation);
    PrivateKey key = getPrivateKey(alias);
    return key != null && Arrays.asList(keyTypes).contains(key.getAlgorithm()) ? alias : null;
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    KeyMaterial material = byAlias.get(alias);
    return material == null ? null : material.key();
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    KeyMaterial material = byAlias.get(alias);
    return material == null ? null : material.chain().toArray(X509Certificate[]::new);
  }

  @Override
  public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return alias(keyTypes);
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal[] issuers, SSLEngine engine) {
    return alias(keyTypes);
  }

  @Override
  public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return alias(keyType);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal[] issuers, SSLEngine engine) {
    return alias(keyType);
  }

  @Override
  public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
    return getServerAliases(keyType, issuers);
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
    String alias = alias(keyType);
    return alias == null ? null : new String[] {alias};
  }
}
