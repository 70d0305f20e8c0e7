package dev.funes.security.tls;

import dev.funes.utf8.NotUtf8Exception;
import dev.funes.utf8.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;

/**
 * Reads and writes certificates and private keys in PEM format. A byte order mark, any line ending,
 * indentation and text between the blocks are accepted. Failures are {@link TlsFileException}s.
 */
public final class Pem {
  private static final int FILE_BYTES_MAX = 1 << 20;

  private Pem() {}

  /** Returns the certificates of a file in order. There is at least one. */
  public static List<X509Certificate> certificates(Path file) {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Object block : blocks(file)) {
      if (block instanceof X509CertificateHolder holder) {
        try {
          certificates.add(new JcaX509CertificateConverter().getCertificate(holder));
        } catch (CertificateException e) {
          throw new TlsFileException(file, "contains an invalid certificate");
        }
      }
    }
    if (certificates.isEmpty()) {
      throw new TlsFileException(file, "contains no PEM certificate (BEGIN CERTIFICATE)");
    }
    return List.copyOf(certificates);
  }

  /** Returns the first key of a file, which other users must not be able to read. */
  public static PrivateKey privateKey(Path file) {
    List<Object> blocks = blocks(file);
    requirePrivate(file);
    for (Object block : blocks) {
      switch (block) {
        case PrivateKeyInfo info -> {
          return convert(file, info);
        }
        case PEMKeyPair pair -> {
          return convert(file, pair.getPrivateKeyInfo());
        }
        case PEMEncryptedKeyPair _, PKCS8EncryptedPrivateKeyInfo _ ->
            throw new TlsFileException(
                file, "contains an encrypted key; decrypt it with 'openssl pkey'");
        default -> {}
      }
    }
    throw new TlsFileException(file, "contains no PEM private key (BEGIN PRIVATE KEY)");
  }

  public static String encode(X509Certificate certificate) {
    return write(certificate);
  }

  /** Encodes a key as unencrypted PKCS #8. */
  public static String encode(PrivateKey key) {
    try {
      return write(new JcaPKCS8Generator(key, null).generate());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String write(Object block) {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      writer.writeObject(block);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  private static PrivateKey convert(Path file, PrivateKeyInfo info) {
    try {
      return new JcaPEMKeyConverter().getPrivateKey(info);
    } catch (IOException e) {
      throw new TlsFileException(file, "contains a key that is not a valid RSA, EC or EdDSA key");
    }
  }

  /** The file's group may read it, because that is how container platforms share a secret. */
  private static void requirePrivate(Path file) {
    try {
      if (file.getFileSystem().supportedFileAttributeViews().contains("posix")
          && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
        throw new TlsFileException(
            file, "is a private key that every user can read; restrict it with 'chmod 600'");
      }
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  private static List<Object> blocks(Path file) {
    String text = text(file).lines().map(String::strip).collect(Collectors.joining("\n"));
    List<Object> blocks = new ArrayList<>();
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object block = parser.readObject(); block != null; block = parser.readObject()) {
        blocks.add(block);
      }
    } catch (IOException | RuntimeException e) {
      // The cause is dropped, because its message could quote a key.
      throw new TlsFileException(
          file, "is not valid PEM: block %d is truncated or corrupt".formatted(blocks.size() + 1));
    }
    return blocks;
  }

  private static String text(Path file) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(FILE_BYTES_MAX + 1);
    } catch (IOException e) {
      throw unreadable(file, e);
    }
    if (bytes.length > FILE_BYTES_MAX) {
      throw new TlsFileException(file, "is larger than the limit of 1 MiB");
    }
    try {
      return Utf8Text.decode(bytes);
    } catch (NotUtf8Exception e) {
      throw new TlsFileException(file, e.getMessage() + ", or convert DER to PEM with openssl");
    }
  }

  private static TlsFileException unreadable(Path file, IOException cause) {
    return new TlsFileException(
        file,
        switch (cause) {
          case NoSuchFileException _ -> "does not exist";
          case AccessDeniedException _ -> "cannot be read: permission denied";
          default -> "cannot be read: " + cause.getMessage();
        });
  }
}
