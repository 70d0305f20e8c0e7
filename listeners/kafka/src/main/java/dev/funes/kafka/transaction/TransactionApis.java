package dev.funes.kafka.transaction;

import dev.funes.broker.ListenerContext;
import dev.funes.broker.TransactionApi;
import dev.funes.kafka.api.KafkaApi;
import java.util.List;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Lists the APIs of this package. */
public final class TransactionApis {
  private TransactionApis() {}

  public static List<KafkaApi> of(ListenerContext node) {
    TransactionApi transactions = node.broker().transactions();
    AddToTransactionHandlers participants = new AddToTransactionHandlers(transactions);
    return List.of(
        KafkaApi.of(
            ApiKeys.INIT_PRODUCER_ID,
            0,
            5,
            InitProducerIdRequestData.class,
            new InitProducerIdHandler(node.broker().log(), transactions)::handle),
        // Later versions are for requests between Kafka's brokers.
        KafkaApi.of(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            0,
            3,
            AddPartitionsToTxnRequestData.class,
            participants::addPartitions),
        KafkaApi.of(
            ApiKeys.ADD_OFFSETS_TO_TXN,
            0,
            4,
            AddOffsetsToTxnRequestData.class,
            participants::addGroup),
        KafkaApi.of(
            ApiKeys.END_TXN,
            0,
            5,
            EndTxnRequestData.class,
            new EndTxnHandler(transactions)::handle),
        KafkaApi.of(
            ApiKeys.DESCRIBE_TRANSACTIONS,
            0,
            0,
            DescribeTransactionsRequestData.class,
            new DescribeTransactionsHandler(transactions)::describe),
        KafkaApi.of(
            ApiKeys.LIST_TRANSACTIONS,
            0,
            2,
            ListTransactionsRequestData.class,
            new ListTransactionsHandler(transactions, node.executor())::list));
  }
}
