// The transactions of KafkaClientsTest with kafkajs.
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import kafkajs from "kafkajs";

const PARTITIONS = 3;
const COMPACTED_RECORDS = 2;

const [servers, name] = process.argv.slice(2);
const compacted = `${name}-compacted`;
const kafka = new kafkajs.Kafka({
  brokers: servers.split(","),
  connectionTimeout: 30_000,
  // Standard output is for the records.
  logCreator: () => (entry) => process.stderr.write(`${JSON.stringify(entry.log)}\n`),
});
const producer = kafka.producer({ transactionalId: name, idempotent: true });
const consumer = kafka.consumer({ groupId: `${name}-reader`, maxWaitTimeInMs: 50 });
let printed = 0;

async function write(value, offset) {
  const transaction = await producer.transaction();
  await transaction.send({
    topic: name,
    messages: Array.from({ length: PARTITIONS }, (_, partition) => ({ partition, value })),
  });
  if (offset) {
    await transaction.sendOffsets({
      consumerGroupId: name,
      topics: [{ topic: name, partitions: [{ partition: 0, offset }] }],
    });
  }
  return transaction;
}

async function awaitPrinted(records) {
  while (printed < records) {
    await setTimeout(20);
  }
}

await producer.connect();
await (await write("first", "1")).commit();
await (await write("second", "2")).commit();
await (await write("aborted", "3")).abort();

await consumer.connect();
await consumer.subscribe({ topics: [name, compacted], fromBeginning: true });
await consumer.run({
  eachMessage: async ({ topic, partition, message }) => {
    process.stdout.write(`${topic} ${partition} ${message.offset} ${message.value}\n`);
    printed++;
  },
});
await awaitPrinted(2 * PARTITIONS + COMPACTED_RECORDS);
const last = await write("last");
await last.send({ topic: compacted, messages: [{ key: "last", value: "last" }] });
await last.commit();
await awaitPrinted(3 * PARTITIONS + COMPACTED_RECORDS + 1);
await consumer.disconnect();
await producer.disconnect();
