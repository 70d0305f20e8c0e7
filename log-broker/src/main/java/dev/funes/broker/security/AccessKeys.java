package dev.funes.broker.security;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.RequestContext;
import dev.funes.broker.routing.Routing;
import dev.funes.proto.v1.AccessKeyInfo;
import dev.funes.proto.v1.CreateAccessKeyRequest;
import dev.funes.proto.v1.CreateAccessKeyResponse;
import dev.funes.proto.v1.DeleteAccessKeyRequest;
import dev.funes.proto.v1.DeleteAccessKeyResponse;
import dev.funes.proto.v1.ListAccessKeysRequest;
import dev.funes.proto.v1.ListAccessKeysResponse;
import dev.funes.replication.security.SecurityMetadataCommand;
import dev.funes.security.AccessKey;
import dev.funes.security.SecurityView;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;

/** Creates, deletes and lists access keys. Thread-safe. */
final class AccessKeys {
  private static final int KEYS_PER_USER_MAX = 5;
  private static final Comparator<AccessKey> ORDER =
      Comparator.comparing(AccessKey::user)
          .thenComparingLong(AccessKey::createdMillis)
          .thenComparing(AccessKey::id);

  private final Routing routing;
  private final SecurityChanges changes;
  private final InstantSource clock;

  AccessKeys(Routing routing, SecurityChanges changes, InstantSource clock) {
    this.routing = routing;
    this.changes = changes;
    this.clock = clock;
  }

  /** If the request is forwarded, the leader generates its own key, and this one is never used. */
  CompletableFuture<CreateAccessKeyResponse> create(
      RequestContext context, CreateAccessKeyRequest request) {
    AccessKey key =
        AccessKey.generate(SecurityRequestChecks.name("user", request.getUser()), clock.millis());
    if (!context.forwarded()) {
      UserMessages.requireTls(context, "user", "the secret of an access key is sent");
    }
    return changes.commit(
        context,
        new SecurityMetadataCommand.AddAccessKey(key, KEYS_PER_USER_MAX),
        _ -> CreateAccessKeyResponse.newBuilder().setKey(info(key)).setSecret(key.secret()).build(),
        request.toBuilder().setForwarded(true).build(),
        CreateAccessKeyResponse.class);
  }

  CompletableFuture<DeleteAccessKeyResponse> delete(
      RequestContext context, DeleteAccessKeyRequest request) {
    String user = SecurityRequestChecks.name("user", request.getUser());
    long number =
        AccessKey.numberOf(request.getId())
            .orElseThrow(() ->
                SecurityRequestChecks.invalid(
                    "id", "an access key id is FUNE and 16 hexadecimal digits in upper case"));
    return changes.commit(
        context,
        new SecurityMetadataCommand.DeleteAccessKey(user, number),
        _ -> DeleteAccessKeyResponse.getDefaultInstance(),
        request.toBuilder().setForwarded(true).build(),
        DeleteAccessKeyResponse.class);
  }

  CompletableFuture<ListAccessKeysResponse> list(ListAccessKeysRequest request) {
    String user =
        request.getUser().isEmpty() ? "" : SecurityRequestChecks.name("user", request.getUser());
    return routing.barriers().view().thenApply(view -> list(view.security(), user));
  }

  private static ListAccessKeysResponse list(SecurityView view, String user) {
    if (!user.isEmpty() && !view.users().containsKey(user)) {
      throw new BrokerException(
          BrokerErrors.of(ErrorCode.UNKNOWN_USER, "user " + user + " does not exist")
              .withField("user"));
    }
    var response = ListAccessKeysResponse.newBuilder();
    view.accessKeys().values().stream()
        .filter(key -> user.isEmpty() || key.user().equals(user))
        .sorted(ORDER)
        .forEach(key -> response.addKeys(info(key)));
    return response.build();
  }

  private static AccessKeyInfo info(AccessKey key) {
    return AccessKeyInfo.newBuilder()
        .setId(key.id())
        .setUser(key.user())
        .setCreatedMillis(key.createdMillis())
        .build();
  }
}
