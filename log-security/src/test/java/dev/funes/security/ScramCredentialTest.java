package dev.funes.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ScramCredentialTest {

  /** The exchange of RFC 7677, section 3. */
  @Test
  void theServerKeySignsTheExampleOfTheRfc() throws Exception {
    byte[] salt = Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==");
    byte[] salted =
        SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
            .generateSecret(new PBEKeySpec("pencil".toCharArray(), salt, 4096, 256))
            .getEncoded();
    String nonce = "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    String exchange =
        "n=user,r=rOprNGfwEbeRWgbNEkqO,%s,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096,c=biws,%s"
            .formatted(nonce, nonce);

    ScramCredential credential =
        ScramCredential.ofSaltedPassword(ScramMechanism.SHA_256, 4096, salt, salted);

    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(credential.serverKey(), "HmacSHA256"));
    assertThat(mac.doFinal(exchange.getBytes(StandardCharsets.UTF_8)))
        .asBase64Encoded()
        .isEqualTo("6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
    assertThat(credential.matches("pencil")).isTrue();
  }

  @ParameterizedTest
  @EnumSource(ScramMechanism.class)
  void onlyThePasswordMatches(ScramMechanism mechanism) {
    ScramCredential credential = ScramCredential.ofPassword(mechanism, 4096, "pässword");

    assertThat(credential.matches("pässword")).isTrue();
    assertThat(credential.matches("password")).isFalse();
    assertThat(credential.matches("")).isFalse();
    assertThat(credential).hasToString(mechanism.saslName() + "[iterations=4096]");
  }
}
