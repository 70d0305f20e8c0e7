import kafkajs from "kafkajs";

const kafka = new kafkajs.Kafka({
  brokers: ["127.0.0.1:9092"],
  connectionTimeout: 10_000,
  logLevel: kafkajs.logLevel.NOTHING,
});
const producer = kafka.producer({ transactionalId: "invoicing", idempotent: true });
await producer.connect();
// KafkaJS claims the transactional id with its first transaction.
await (await producer.transaction()).abort();

const consumer = kafka.consumer({ groupId: "invoicing", sessionTimeout: 10_000 });
consumer.on(consumer.events.CRASH, ({ payload }) => fail(payload.error));
await consumer.connect();
await consumer.subscribe({ topic: "sales", fromBeginning: true });
await consumer.run({ autoCommit: false, eachMessage: (sale) => invoice(sale).catch(fail) });

/** @param {kafkajs.EachMessagePayload} sale */
async function invoice({ topic, partition, message }) {
  const item = String(message.value);
  const transaction = await producer.transaction();
  await transaction.send({ topic: "invoices", messages: [{ value: `invoice for ${item}` }] });
  if (item === process.argv[2]) fail("crashing");
  const partitions = [{ partition, offset: String(BigInt(message.offset) + 1n) }];
  await transaction.sendOffsets({ consumerGroupId: "invoicing", topics: [{ topic, partitions }] });
  await transaction.commit();
  console.log("invoiced", item);
}

/** @param {unknown} error */
function fail(error) {
  console.log(error);
  process.exit(1);
}
