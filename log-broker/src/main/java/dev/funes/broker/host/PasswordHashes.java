package dev.funes.broker.host;

import com.google.protobuf.ByteString;
import dev.funes.proto.v1.AccountSettings;
import dev.funes.proto.v1.CredentialMechanism;
import dev.funes.proto.v1.HashedPassword;
import dev.funes.proto.v1.ScramCredentials;
import dev.funes.security.SaltedHash;
import dev.funes.security.ScramCredential;
import dev.funes.security.ScramMechanism;
import dev.funes.security.User;
import java.util.Base64;
import java.util.Collection;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The fields {@code password_hash} and {@code hashing_algorithm} of a stored user. */
public final class PasswordHashes {
  /** The algorithm of a hash that holds SCRAM credentials. */
  public static final String SCRAM = "funes_scram";

  /** The algorithm of a hash that the reader may not see. Importing it keeps the password. */
  public static final String HIDDEN = "funes_hidden";

  private PasswordHashes() {}

  public static AccountSettings hidden() {
    return AccountSettings.newBuilder().setHashingAlgorithm(HIDDEN).build();
  }

  public static AccountSettings shown(User user) {
    return shown(new TreeMap<>(user.credentials()).values(), user.account().hash());
  }

  public static AccountSettings shown(
      Collection<ScramCredential> credentials, @Nullable SaltedHash hash) {
    AccountSettings.Builder settings = AccountSettings.newBuilder();
    if (hash != null) {
      return settings
          .setHashingAlgorithm(hash.algorithm().rabbitName())
          .setPasswordHash(hash.base64())
          .build();
    }
    var all = ScramCredentials.newBuilder();
    credentials.forEach(each -> all.addCredentials(toProto(each)));
    return settings
        .setHashingAlgorithm(
            credentials.isEmpty() ? SaltedHash.Algorithm.SHA256.rabbitName() : SCRAM)
        .setPasswordHash(Base64.getEncoder().encodeToString(all.build().toByteArray()))
        .build();
  }

  /** True if the settings have the hash that an export gives the user, who may not exist. */
  public static boolean isShownAs(@Nullable User user, AccountSettings settings) {
    return settings.getPassword().isEmpty()
        && settings.getPasswordHash().equals(user == null ? "" : shown(user).getPasswordHash());
  }

  public static HashedPassword toProto(ScramCredential credential) {
    return HashedPassword.newBuilder()
        .setMechanism(toProto(credential.mechanism()))
        .setIterations(credential.iterations())
        .setSalt(ByteString.copyFrom(credential.salt()))
        .setStoredKey(ByteString.copyFrom(credential.storedKey()))
        .setServerKey(ByteString.copyFrom(credential.serverKey()))
        .build();
  }

  public static CredentialMechanism toProto(ScramMechanism mechanism) {
    return CredentialMechanism.valueOf("CREDENTIAL_MECHANISM_SCRAM_" + mechanism.name());
  }
}
