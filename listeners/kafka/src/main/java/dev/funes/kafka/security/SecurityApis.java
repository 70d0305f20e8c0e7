package dev.funes.kafka.security;

import dev.funes.broker.ListenerContext;
import dev.funes.kafka.api.KafkaApi;
import java.util.List;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Lists the APIs of this package. */
public final class SecurityApis {
  private SecurityApis() {}

  public static List<KafkaApi> of(ListenerContext node) {
    AclHandlers acls = new AclHandlers(node.broker());
    ScramCredentialHandlers credentials = new ScramCredentialHandlers(node.broker());
    QuotaHandlers quotas = new QuotaHandlers(node.broker());
    return List.of(
        KafkaApi.of(ApiKeys.DESCRIBE_ACLS, 1, 3, DescribeAclsRequestData.class, acls::describe),
        KafkaApi.of(ApiKeys.CREATE_ACLS, 1, 3, CreateAclsRequestData.class, acls::create),
        KafkaApi.of(ApiKeys.DELETE_ACLS, 1, 3, DeleteAclsRequestData.class, acls::delete),
        KafkaApi.of(
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            0,
            1,
            DescribeClientQuotasRequestData.class,
            quotas::describe),
        KafkaApi.of(
            ApiKeys.ALTER_CLIENT_QUOTAS, 0, 1, AlterClientQuotasRequestData.class, quotas::alter),
        KafkaApi.of(
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            0,
            0,
            DescribeUserScramCredentialsRequestData.class,
            credentials::describe),
        KafkaApi.of(
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            0,
            0,
            AlterUserScramCredentialsRequestData.class,
            credentials::alter));
  }
}
