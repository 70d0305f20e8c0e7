import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.RestOptions;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Copies the topic "input" to "output" exactly once, in a MiniCluster. The source and the sink keep
 * their defaults, including the transaction timeout of one hour. The argument is the brokers.
 */
final class CopyJob {
  private CopyJob() {}

  public static void main(String[] args) throws Exception {
    Configuration config = new Configuration().set(RestOptions.BIND_ADDRESS, "127.0.0.1");
    var flink = StreamExecutionEnvironment.createLocalEnvironment(2, config);
    flink.enableCheckpointing(1_000);
    KafkaSource<String> source =
        KafkaSource.<String>builder()
            .setBootstrapServers(args[0])
            .setTopics("input")
            .setGroupId("copy")
            .setValueOnlyDeserializer(new SimpleStringSchema())
            .build();
    KafkaSink<String> sink =
        KafkaSink.<String>builder()
            .setBootstrapServers(args[0])
            .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
            .setTransactionalIdPrefix("copy")
            .setRecordSerializer(
                KafkaRecordSerializationSchema.<String>builder()
                    .setTopic("output")
                    .setValueSerializationSchema(new SimpleStringSchema())
                    .build())
            .build();
    flink.fromSource(source, WatermarkStrategy.noWatermarks(), "input").rebalance().sinkTo(sink);
    flink.execute();
  }
}
