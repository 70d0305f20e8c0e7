package dev.funes.kafka.group;

import dev.funes.broker.ListenerContext;
import dev.funes.kafka.api.KafkaApi;
import dev.funes.kafka.share.ShareAdmin;
import java.util.List;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Lists the APIs of this package. */
public final class GroupApis {
  private GroupApis() {}

  public static List<KafkaApi> of(ListenerContext node, ShareAdmin shares) {
    OffsetCommitHandler commits = new OffsetCommitHandler(node.broker().offsets());
    OffsetFetches fetches = new OffsetFetches(node.broker().offsets(), node.broker().authorizer());
    GroupListings listings = new GroupListings(node.broker().groups(), shares);
    GroupDeletionHandlers deletions =
        new GroupDeletionHandlers(node.broker().groups(), node.broker().offsets(), shares);
    return List.of(
        KafkaApi.of(ApiKeys.OFFSET_COMMIT, 2, 9, OffsetCommitRequestData.class, commits::commit),
        KafkaApi.of(
            ApiKeys.TXN_OFFSET_COMMIT,
            0,
            5,
            TxnOffsetCommitRequestData.class,
            new TransactionalCommits(node.broker().offsets())::stage),
        KafkaApi.of(ApiKeys.OFFSET_FETCH, 1, 9, OffsetFetchRequestData.class, fetches::fetch),
        KafkaApi.of(ApiKeys.LIST_GROUPS, 0, 5, ListGroupsRequestData.class, listings::list),
        KafkaApi.of(
            ApiKeys.DELETE_GROUPS, 0, 3, DeleteGroupsRequestData.class, deletions::deleteGroups),
        KafkaApi.of(
            ApiKeys.OFFSET_DELETE, 0, 0, OffsetDeleteRequestData.class, deletions::deleteOffsets));
  }
}
