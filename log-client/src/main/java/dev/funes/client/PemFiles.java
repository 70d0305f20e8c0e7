package dev.funes.client;

import dev.funes.utf8.NotUtf8Exception;
import dev.funes.utf8.Utf8Text;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates and private keys in PEM format with the JDK alone. It accepts a byte order
 * mark, any line ending, indentation and text between the blocks. Failures are {@link
 * IllegalArgumentException}s that name the file and never quote it.
 */
final class PemFiles {
  private static final int FILE_BYTES_MAX = 1 << 20;
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
  private static final byte DER_SEQUENCE = 0x30;
  private static final byte DER_OCTET_STRING = 0x04;
  private static final byte[] DER_VERSION_0 = {0x02, 0x01, 0x00};

  private record Block(String label, String body) {}

  private PemFiles() {}

  /** Returns the certificates of a file in order. There is at least one. */
  static List<X509Certificate> certificates(Path file) {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : blocks(file)) {
      if (block.label().equals("CERTIFICATE")) {
        try {
          certificates.add(
              (X509Certificate)
                  CertificateFactory.getInstance("X.509")
                      .generateCertificate(new ByteArrayInputStream(decode(file, block))));
        } catch (CertificateException e) {
          throw problem(file, "contains an invalid certificate");
        }
      }
    }
    if (certificates.isEmpty()) {
      throw problem(file, "contains no PEM certificate (BEGIN CERTIFICATE)");
    }
    return List.copyOf(certificates);
  }

  /** Returns the first key of a file, in PKCS #8, PKCS #1 or SEC1 form, if it is the owner's. */
  static PrivateKey privateKey(Path file, X509Certificate owner) {
    Block block =
        blocks(file).stream()
            .filter(each -> each.label().endsWith("PRIVATE KEY"))
            .findFirst()
            .orElseThrow(() -> problem(file, "contains no PEM private key (BEGIN PRIVATE KEY)"));
    if (block.label().startsWith("ENCRYPTED") || block.body().contains("Proc-Type:")) {
      throw problem(file, "contains an encrypted key; decrypt it with 'openssl pkey'");
    }
    PublicKey publicKey = owner.getPublicKey();
    byte[] pkcs8 =
        switch (block.label()) {
          case "PRIVATE KEY" -> decode(file, block);
          case "RSA PRIVATE KEY", "EC PRIVATE KEY" -> toPkcs8(decode(file, block), publicKey);
          default ->
              throw problem(
                  file, "contains an unsupported kind of key (BEGIN " + block.label() + ")");
        };
    String mismatch = "is not the key of the certificate " + owner.getSubjectX500Principal();
    try {
      PrivateKey key =
          KeyFactory.getInstance(publicKey.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      if (!isPair(key, publicKey)) {
        throw problem(file, mismatch);
      }
      return key;
    } catch (GeneralSecurityException e) {
      throw problem(file, mismatch);
    }
  }

  private static boolean isPair(PrivateKey key, PublicKey publicKey)
      throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default -> key.getAlgorithm();
            });
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(publicKey);
    return signature.verify(signed);
  }

  /** PKCS #8 is the bare key behind the algorithm identifier, which starts the public key too. */
  private static byte[] toPkcs8(byte[] bareKey, PublicKey publicKey) {
    byte[] encoded = publicKey.getEncoded();
    int start = 2 + (encoded[1] < 0 ? encoded[1] & 0x7f : 0);
    byte[] algorithm = Arrays.copyOfRange(encoded, start, start + 2 + (encoded[start + 1] & 0x7f));
    return der(DER_SEQUENCE, DER_VERSION_0, algorithm, der(DER_OCTET_STRING, bareKey));
  }

  private static byte[] der(byte tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    int lengthBytes = length < 0x80 ? 0 : Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8;
    ByteBuffer out = ByteBuffer.allocate(2 + lengthBytes + length).put(tag);
    out.put((byte) (lengthBytes == 0 ? length : 0x80 | lengthBytes));
    for (int i = lengthBytes - 1; i >= 0; i--) {
      out.put((byte) (length >>> (8 * i)));
    }
    Arrays.stream(parts).forEach(out::put);
    return out.array();
  }

  private static byte[] decode(Path file, Block block) {
    try {
      return Base64.getDecoder().decode(block.body().replaceAll("[\\s\\u00a0]", ""));
    } catch (IllegalArgumentException e) {
      throw problem(file, "is not valid PEM: the " + block.label() + " block is not Base64");
    }
  }

  private static List<Block> blocks(Path file) {
    String text = text(file);
    List<Block> blocks = new ArrayList<>();
    Matcher begin = BEGIN.matcher(text);
    for (int from = 0; begin.find(from); ) {
      String label = begin.group(1);
      from = text.indexOf("-----END " + label + "-----", begin.end());
      if (from < 0) {
        throw problem(file, "is not valid PEM: the " + label + " block is truncated");
      }
      blocks.add(new Block(label, text.substring(begin.end(), from)));
    }
    return blocks;
  }

  private static String text(Path file) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(FILE_BYTES_MAX + 1);
    } catch (NoSuchFileException e) {
      throw problem(file, "does not exist");
    } catch (AccessDeniedException e) {
      throw problem(file, "cannot be read: permission denied");
    } catch (IOException e) {
      throw problem(file, "cannot be read: " + e.getMessage());
    }
    if (bytes.length > FILE_BYTES_MAX) {
      throw problem(file, "is larger than the limit of 1 MiB");
    }
    int mark = bytes.length < 2 ? 0 : (bytes[0] & 0xff) << 8 | (bytes[1] & 0xff);
    if (mark == 0x3081 || mark == 0x3082) {
      throw problem(file, "is binary (DER or PKCS #12); convert it to PEM with openssl");
    }
    try {
      return Utf8Text.decode(bytes);
    } catch (NotUtf8Exception e) {
      throw problem(file, String.valueOf(e.getMessage()));
    }
  }

  private static IllegalArgumentException problem(Path file, String problem) {
    return new IllegalArgumentException(file + " " + problem);
  }
}
