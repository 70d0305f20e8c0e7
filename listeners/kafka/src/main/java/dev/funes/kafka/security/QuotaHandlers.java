package dev.funes.kafka.security;

import dev.funes.broker.Broker;
import dev.funes.kafka.api.ItemCalls;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.proto.v1.AlterQuotaRequest;
import dev.funes.proto.v1.ListQuotasRequest;
import dev.funes.proto.v1.PrincipalQuota;
import dev.funes.security.Operation;
import dev.funes.security.PrincipalName;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;

/** Serves AlterClientQuotas and DescribeClientQuotas, for the byte rates of users. */
final class QuotaHandlers {
  private static final String PRODUCE = "producer_byte_rate";
  private static final String FETCH = "consumer_byte_rate";

  private final Broker broker;

  QuotaHandlers(Broker broker) {
    this.broker = broker;
  }

  CompletableFuture<AlterClientQuotasResponseData> alter(
      KafkaRequest request, AlterClientQuotasRequestData data) {
    return SecurityCalls.authorized(
            broker,
            request,
            Operation.ALTER_CONFIGS,
            () ->
                ItemCalls.distinct(
                    data.entries(),
                    entry -> entry.entity(),
                    entry ->
                        broker
                            .security()
                            .alterQuota(request.context(), change(entry, data.validateOnly()))
                            .thenApply(_ -> result(entry, ApiError.NONE)),
                    (entry, failure) -> result(entry, SecurityCalls.error(failure))))
        .thenApply(new AlterClientQuotasResponseData()::setEntries);
  }

  CompletableFuture<DescribeClientQuotasResponseData> describe(
      KafkaRequest request, DescribeClientQuotasRequestData data) {
    return SecurityCalls.authorized(
            broker,
            request,
            Operation.DESCRIBE_CONFIGS,
            () ->
                broker
                    .security()
                    .listQuotas(request.context(), ListQuotasRequest.getDefaultInstance()))
        .thenApply(listed -> {
          Predicate<String> selected = selection(data);
          return listed.getQuotasList().stream()
              .filter(quota -> selected.test(quota.getPrincipal()))
              .map(QuotaHandlers::described)
              .filter(entry -> !entry.values().isEmpty())
              .toList();
        })
        .thenApply(new DescribeClientQuotasResponseData()::setEntries);
  }

  private static AlterQuotaRequest change(
      AlterClientQuotasRequestData.EntryData entry, boolean validateOnly) {
    if (entry.entity().size() != 1
        || !entry.entity().getFirst().entityType().equals(ClientQuotaEntity.USER)) {
      throw onlyUsers();
    }
    String name = entry.entity().getFirst().entityName();
    if (PrincipalName.ANY.equals(name)) {
      throw Errors.INVALID_REQUEST.exception("'*' is not a user name; change the default user");
    }
    if (entry.ops().stream().map(OpData::key).distinct().count() < entry.ops().size()) {
      throw Errors.INVALID_REQUEST.exception("the request changes a quota twice");
    }
    AlterQuotaRequest.Builder change =
        AlterQuotaRequest.newBuilder()
            .setPrincipal(name == null ? PrincipalName.ANY : name)
            .setDryRun(validateOnly);
    for (OpData op : entry.ops()) {
      switch (op.key()) {
        case PRODUCE -> change.setProduceBytesPerSecond(rate(op));
        case FETCH -> change.setFetchBytesPerSecond(rate(op));
        default ->
            throw Errors.INVALID_REQUEST.exception(
                "the only supported quotas are %s and %s".formatted(PRODUCE, FETCH));
      }
    }
    return change.build();
  }

  private static long rate(OpData op) {
    if (op.remove()) {
      return 0;
    }
    double value = op.value();
    if (value < 1 || value > 0x1p63 || value != Math.rint(value)) {
      throw Errors.INVALID_REQUEST.exception(
          "%s must be a whole number from 1 to %d, was %s"
              .formatted(op.key(), Long.MAX_VALUE, value));
    }
    return (long) value;
  }

  private static AlterClientQuotasResponseData.EntryData result(
      AlterClientQuotasRequestData.EntryData entry, ApiError error) {
    var result =
        new AlterClientQuotasResponseData.EntryData()
            .setErrorCode(error.error().code())
            .setErrorMessage(error.message());
    for (var part : entry.entity()) {
      result
          .entity()
          .add(
              new AlterClientQuotasResponseData.EntityData()
                  .setEntityType(part.entityType())
                  .setEntityName(part.entityName()));
    }
    return result;
  }

  private static Predicate<String> selection(DescribeClientQuotasRequestData data) {
    if (data.components().isEmpty()) {
      return _ -> !data.strict();
    }
    var component = data.components().getFirst();
    if (data.components().size() > 1 || !component.entityType().equals(ClientQuotaEntity.USER)) {
      throw onlyUsers();
    }
    return switch (component.matchType()) {
      case DescribeClientQuotasRequest.MATCH_TYPE_EXACT ->
          name -> name.equals(component.match()) && !name.equals(PrincipalName.ANY);
      case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT -> PrincipalName.ANY::equals;
      // As in Kafka, this includes the default.
      case DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED -> _ -> true;
      default ->
          throw Errors.INVALID_REQUEST.exception("unknown match type " + component.matchType());
    };
  }

  private static EntryData described(PrincipalQuota quota) {
    String name = quota.getPrincipal().equals(PrincipalName.ANY) ? null : quota.getPrincipal();
    List<ValueData> values = new ArrayList<>();
    values.add(new ValueData().setKey(PRODUCE).setValue((double) quota.getProduceBytesPerSecond()));
    values.add(new ValueData().setKey(FETCH).setValue((double) quota.getFetchBytesPerSecond()));
    values.removeIf(value -> value.value() == 0);
    return new EntryData()
        .setEntity(
            List.of(new EntityData().setEntityType(ClientQuotaEntity.USER).setEntityName(name)))
        .setValues(values);
  }

  private static ApiException onlyUsers() {
    return Errors.INVALID_REQUEST.exception(
        "quotas apply only to a user or the default user, not to client ids or addresses");
  }
}
