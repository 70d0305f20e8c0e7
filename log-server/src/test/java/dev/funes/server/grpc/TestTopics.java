package dev.funes.server.grpc;

import dev.funes.proto.v1.CreateTopicRequest;
import dev.funes.proto.v1.ErrorCode;
import dev.funes.proto.v1.TopicServiceGrpc;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** Topics for tests on clusters that have just started, where a leader may still change. */
final class TestTopics {
  private TestTopics() {}

  static void create(Channel channel, String name, int partitionCount) {
    CreateTopicRequest request =
        CreateTopicRequest.newBuilder().setName(name).setPartitionCount(partitionCount).build();
    Awaitility.await()
        .atMost(30, TimeUnit.SECONDS)
        .ignoreExceptionsMatching(failure ->
            switch (Statuses.error(failure).getCode()) {
              case UNAVAILABLE, UNKNOWN_OUTCOME, NOT_LEADER, RETRY -> true;
              default -> false;
            })
        .until(() -> {
          try {
            return TopicServiceGrpc.newBlockingStub(channel).createTopic(request).isInitialized();
          } catch (StatusRuntimeException e) {
            if (Statuses.error(e).getCode() == ErrorCode.TOPIC_EXISTS) {
              return true; // Created by an attempt whose response was lost.
            }
            throw e;
          }
        });
  }
}
