package dev.funes.kafka.log;

import dev.funes.broker.ListenerContext;
import dev.funes.broker.LogApi;
import dev.funes.kafka.api.KafkaApi;
import dev.funes.kafka.api.MessageSizeDefault;
import java.util.List;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Lists the APIs of this package. */
public final class LogApis {
  private LogApis() {}

  public static List<KafkaApi> of(ListenerContext node) {
    LogApi log = node.broker().log();
    return List.of(
        KafkaApi.of(
            ApiKeys.PRODUCE,
            3,
            12,
            ProduceRequestData.class,
            QuotaThrottling.produce(
                new ProduceHandler(
                        node.broker(),
                        MessageSizeDefault.of(node),
                        node.executor(),
                        System::nanoTime)
                    ::handle)),
        KafkaApi.of(
            ApiKeys.FETCH,
            4,
            18,
            FetchRequestData.class,
            QuotaThrottling.fetch(new FetchHandler(node.broker())::handle)),
        KafkaApi.of(
            ApiKeys.LIST_OFFSETS,
            1,
            11,
            ListOffsetsRequestData.class,
            new ListOffsetsHandler(log)::handle),
        KafkaApi.of(
            ApiKeys.DESCRIBE_PRODUCERS,
            0,
            0,
            DescribeProducersRequestData.class,
            new DescribeProducersHandler(node.broker().topology())::handle));
  }
}
