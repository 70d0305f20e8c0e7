package dev.funes.cli.security;

import dev.funes.cli.common.ConnectionSetting;
import dev.funes.cli.common.PrivateFiles;
import dev.funes.security.tls.Pem;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The files with which a user connects by certificate. Without a CA file, it trusts the system's
 * authorities.
 */
public record UserFiles(@Nullable Path ca, Path certificate, Path key) {

  static UserFiles in(Path directory, String user, @Nullable Path ca) {
    String name = "user-" + URLEncoder.encode(user, StandardCharsets.UTF_8);
    return new UserFiles(ca, directory.resolve(name + ".pem"), directory.resolve(name + ".key"));
  }

  public Path kafkaProperties() {
    return Path.of(key.toString().replaceFirst("\\.key$", "") + ".properties");
  }

  public Map<ConnectionSetting, String> profile(String servers) {
    return Map.of(
        ConnectionSetting.SERVER,
        servers,
        ca == null ? ConnectionSetting.TLS : ConnectionSetting.TLS_CA,
        ca == null ? "true" : absolute(ca),
        ConnectionSetting.TLS_CERT,
        absolute(certificate),
        ConnectionSetting.TLS_KEY,
        absolute(key));
  }

  /** Writes settings for Kafka's Java client and tools. They include the key and need no file. */
  public void writeKafkaProperties(String bootstrapServers) throws IOException {
    PrivateFiles.write(
        kafkaProperties(),
        """
        # Settings for a Kafka client. This file contains a private key.
        bootstrap.servers=%s
        security.protocol=SSL
        %sssl.keystore.type=PEM
        ssl.keystore.certificate.chain=%s
        ssl.keystore.key=%s
        """
            .formatted(
                bootstrapServers,
                ca == null ? "" : truststore(ca),
                certificates(certificate),
                continued(Pem.encode(Pem.privateKey(key)))));
  }

  private static String truststore(Path file) {
    return "ssl.truststore.type=PEM\nssl.truststore.certificates=" + certificates(file) + "\n";
  }

  private static String certificates(Path file) {
    return continued(
        Pem.certificates(file).stream().map(Pem::encode).collect(Collectors.joining()));
  }

  private static String continued(String pem) {
    return pem.lines().collect(Collectors.joining("\\n\\\n  "));
  }

  private static String absolute(Path file) {
    return file.toAbsolutePath().normalize().toString();
  }
}
