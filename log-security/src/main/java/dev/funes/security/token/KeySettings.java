package dev.funes.security.token;

import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where the public keys of an issuer are.
 *
 * @param file the JWKS file; with a URL, the node's copy of the last download
 * @param url null if the operator provides the file
 */
public record KeySettings(Path file, @Nullable JwksUrl url, Set<String> algorithms) {
  public KeySettings {
    algorithms = Set.copyOf(algorithms);
  }
}
