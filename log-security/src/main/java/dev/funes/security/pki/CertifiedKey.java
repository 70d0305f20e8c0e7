package dev.funes.security.pki;

import dev.funes.security.tls.Pem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;

/** A certificate and its private key. */
public record CertifiedKey(X509Certificate certificate, PrivateKey key) {

  /**
   * Creates or atomically replaces two PEM files. Only the owner can read the key. Root keeps the
   * owner of a file that it replaces, because the node could not read it otherwise.
   */
  public void write(Path certificateFile, Path keyFile) throws IOException {
    replace(keyFile, Pem.encode(key), "rw-------");
    replace(certificateFile, Pem.encode(certificate), "rw-r--r--");
  }

  private static void replace(Path file, String text, String permissions) throws IOException {
    Path directory = file.toAbsolutePath().resolveSibling(".");
    Path temporary =
        Files.createTempFile(directory, ".pem-", ".tmp"); // Readable by the owner only.
    try {
      try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
        ByteBuffer bytes = StandardCharsets.US_ASCII.encode(text);
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
        channel.force(true);
      }
      Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString(permissions));
      if (Files.exists(file) && Files.getAttribute(temporary, "unix:uid").equals(0)) {
        Files.setOwner(temporary, Files.getOwner(file));
      }
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Omits the key. */
  @Override
  public String toString() {
    return certificate.getSubjectX500Principal().getName();
  }
}
