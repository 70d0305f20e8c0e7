package dev.funes.kafka.security;

import com.google.protobuf.ByteString;
import dev.funes.broker.Broker;
import dev.funes.kafka.api.ItemCalls;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.proto.v1.AlterUserRequest;
import dev.funes.proto.v1.CredentialMechanism;
import dev.funes.proto.v1.HashedPassword;
import dev.funes.proto.v1.ListUsersRequest;
import dev.funes.proto.v1.ListUsersResponse;
import dev.funes.proto.v1.UserInfo;
import dev.funes.security.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Serves AlterUserScramCredentials and DescribeUserScramCredentials. The changes for one user are
 * atomic.
 */
final class ScramCredentialHandlers {
  private final Broker broker;

  ScramCredentialHandlers(Broker broker) {
    this.broker = broker;
  }

  CompletableFuture<AlterUserScramCredentialsResponseData> alter(
      KafkaRequest request, AlterUserScramCredentialsRequestData data) {
    return SecurityCalls.authorized(
            broker,
            request,
            Operation.ALTER,
            () ->
                ItemCalls.inOrder(
                    byUser(data), user -> alter(request, user), ScramCredentialHandlers::failed))
        .thenApply(new AlterUserScramCredentialsResponseData()::setResults);
  }

  CompletableFuture<DescribeUserScramCredentialsResponseData> describe(
      KafkaRequest request, DescribeUserScramCredentialsRequestData data) {
    return SecurityCalls.authorized(
            broker,
            request,
            Operation.DESCRIBE,
            () ->
                broker
                    .security()
                    .listUsers(request.context(), ListUsersRequest.getDefaultInstance()))
        .thenApply(users -> described(data, users))
        .exceptionally(failure -> {
          // Kafka's own error response cannot handle a request without a list.
          ApiError error = SecurityCalls.error(failure);
          return new DescribeUserScramCredentialsResponseData()
              .setErrorCode(error.error().code())
              .setErrorMessage(error.message());
        });
  }

  private static List<AlterUserRequest> byUser(AlterUserScramCredentialsRequestData data) {
    Map<String, AlterUserRequest.Builder> users = new LinkedHashMap<>();
    for (var deletion : data.deletions()) {
      users
          .computeIfAbsent(deletion.name(), ScramCredentialHandlers::user)
          .addRemove(mechanism(deletion.mechanism()));
    }
    for (var upsertion : data.upsertions()) {
      users
          .computeIfAbsent(upsertion.name(), ScramCredentialHandlers::user)
          .addSet(
              HashedPassword.newBuilder()
                  .setMechanism(mechanism(upsertion.mechanism()))
                  .setIterations(upsertion.iterations())
                  .setSalt(ByteString.copyFrom(upsertion.salt()))
                  .setSaltedPassword(ByteString.copyFrom(upsertion.saltedPassword())));
    }
    return users.values().stream().map(AlterUserRequest.Builder::build).toList();
  }

  private static AlterUserRequest.Builder user(String name) {
    return AlterUserRequest.newBuilder().setName(name);
  }

  private CompletableFuture<AlterUserScramCredentialsResult> alter(
      KafkaRequest request, AlterUserRequest user) {
    List<CredentialMechanism> mechanisms =
        Stream.concat(
                user.getRemoveList().stream(),
                user.getSetList().stream().map(HashedPassword::getMechanism))
            .toList();
    if (mechanisms.contains(CredentialMechanism.CREDENTIAL_MECHANISM_UNSPECIFIED)) {
      throw Errors.UNSUPPORTED_SASL_MECHANISM.exception(
          "the mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512");
    }
    if (mechanisms.stream().distinct().count() < mechanisms.size()) {
      throw Errors.DUPLICATE_RESOURCE.exception("the request changes a credential twice");
    }
    return broker
        .security()
        .alterUser(request.context(), user)
        .thenApply(_ -> new AlterUserScramCredentialsResult().setUser(user.getName()));
  }

  private static AlterUserScramCredentialsResult failed(AlterUserRequest user, Throwable failure) {
    ApiError error = SecurityCalls.error(failure);
    Errors code = error.is(Errors.INVALID_REQUEST) ? Errors.UNACCEPTABLE_CREDENTIAL : error.error();
    return new AlterUserScramCredentialsResult()
        .setUser(user.getName())
        .setErrorCode(code.code())
        .setErrorMessage(error.message());
  }

  /** A request without names describes every user. */
  private static DescribeUserScramCredentialsResponseData described(
      DescribeUserScramCredentialsRequestData data, ListUsersResponse listed) {
    Map<String, DescribeUserScramCredentialsResult> all = new LinkedHashMap<>();
    listed.getUsersList().forEach(user -> all.put(user.getName(), described(user)));
    Map<String, DescribeUserScramCredentialsResult> results = all;
    if (data.users() != null && !data.users().isEmpty()) {
      results = new LinkedHashMap<>();
      for (var user : data.users()) {
        String name = user.name();
        results.merge(
            name,
            all.getOrDefault(
                name, undescribed(name, Errors.RESOURCE_NOT_FOUND, "the user has no credentials")),
            (_, _) ->
                undescribed(name, Errors.DUPLICATE_RESOURCE, "the request lists the user twice"));
      }
    }
    return new DescribeUserScramCredentialsResponseData().setResults(List.copyOf(results.values()));
  }

  private static DescribeUserScramCredentialsResult described(UserInfo user) {
    var result = new DescribeUserScramCredentialsResult().setUser(user.getName());
    for (var credential : user.getCredentialsList()) {
      ScramMechanism mechanism =
          switch (credential.getMechanism()) {
            case CREDENTIAL_MECHANISM_SCRAM_SHA_256 -> ScramMechanism.SCRAM_SHA_256;
            case CREDENTIAL_MECHANISM_SCRAM_SHA_512 -> ScramMechanism.SCRAM_SHA_512;
            case CREDENTIAL_MECHANISM_UNSPECIFIED, UNRECOGNIZED -> ScramMechanism.UNKNOWN;
          };
      result
          .credentialInfos()
          .add(
              new CredentialInfo()
                  .setMechanism(mechanism.type())
                  .setIterations(credential.getIterations()));
    }
    return result;
  }

  private static DescribeUserScramCredentialsResult undescribed(
      String name, Errors error, String message) {
    return new DescribeUserScramCredentialsResult()
        .setUser(name)
        .setErrorCode(error.code())
        .setErrorMessage(message);
  }

  private static CredentialMechanism mechanism(byte type) {
    return switch (ScramMechanism.fromType(type)) {
      case SCRAM_SHA_256 -> CredentialMechanism.CREDENTIAL_MECHANISM_SCRAM_SHA_256;
      case SCRAM_SHA_512 -> CredentialMechanism.CREDENTIAL_MECHANISM_SCRAM_SHA_512;
      case UNKNOWN -> CredentialMechanism.CREDENTIAL_MECHANISM_UNSPECIFIED;
    };
  }
}
