package dev.funes.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.security.pki.CertificateAuthority;
import dev.funes.security.pki.CertifiedKey;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.util.io.pem.PemHeader;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PemTest {
  private final CertifiedKey own =
      CertificateAuthority.create(Instant.now().plus(Duration.ofDays(1))).own();
  private final String both = Pem.encode(own.key()) + Pem.encode(own.certificate());

  @TempDir Path directory;

  @Test
  void filesAsEditorsAndToolsSaveThemGiveTheSameResult() throws IOException {
    List<byte[]> variants =
        List.of(
            utf8(both),
            utf8("\uFEFF" + both.replace("\n", "\r\n")),
            utf8(both.replace("\n", "\r")),
            utf8(both.strip()),
            utf8("Bag Attributes\nsubject=CN = x\n\n" + both.indent(4) + "\n\n"),
            utf8(both.replace("\n", " \t\n")));

    for (byte[] variant : variants) {
      Path file = file(variant);
      assertThat(Pem.certificates(file)).containsExactly(own.certificate());
      assertThat(Pem.privateKey(file)).isEqualTo(own.key());
    }
  }

  @Test
  void aTraditionalRsaKeyIsRead() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    PrivateKey key = generator.generateKeyPair().getPrivate();
    String text = pem(key);

    assertThat(text).contains("BEGIN RSA PRIVATE KEY");
    assertThat(Pem.privateKey(file(utf8(text)))).isEqualTo(key);
  }

  @Test
  void anUnusableFileGetsAMessageThatNamesTheCause() throws Exception {
    List<PemHeader> encrypted =
        List.of(
            new PemHeader("Proc-Type", "4,ENCRYPTED"),
            new PemHeader("DEK-Info", "AES-128-CBC," + "00".repeat(16)));

    rejected(directory.resolve("missing"), "does not exist");
    rejected(directory, "cannot be read");
    rejected(file(new byte[0]), "contains no PEM private key");
    rejected(file(own.key().getEncoded()), "convert DER to PEM");
    rejected(
        file(both.getBytes(StandardCharsets.UTF_16)),
        "is not UTF-8 text (line 1); save it as UTF-8");
    rejected(file(utf8(both.substring(0, 100))), "block 1 is truncated or corrupt");
    rejected(file(new byte[(1 << 20) + 1]), "larger than the limit of 1 MiB");
    rejected(
        file(utf8(pem(new PemObject("RSA PRIVATE KEY", encrypted, new byte[32])))),
        "contains an encrypted key");
    Path onlyAKey = file(utf8(Pem.encode(own.key())));
    assertThatThrownBy(() -> Pem.certificates(onlyAKey))
        .hasMessageContaining("contains no PEM certificate");
  }

  @Test
  void aKeyThatEveryUserCanReadIsRejected() throws IOException {
    Path file = file(utf8(both));

    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    assertThat(Pem.privateKey(file)).isEqualTo(own.key());
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    rejected(file, "chmod 600");
  }

  private static void rejected(Path file, String cause) {
    assertThatThrownBy(() -> Pem.privateKey(file))
        .isInstanceOf(TlsFileException.class)
        .hasMessageStartingWith(file.toString())
        .hasMessageContaining(cause)
        .hasNoCause();
  }

  private static String pem(Object block) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      writer.writeObject(block);
    }
    return text.toString();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private Path file(byte[] content) throws IOException {
    return Files.write(Files.createTempFile(directory, "", ".pem"), content);
  }
}
