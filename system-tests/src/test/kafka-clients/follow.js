// Follows a topic for KafkaClientsTest with kafkajs.
import process from "node:process";
import kafkajs from "kafkajs";

const [servers, name] = process.argv.slice(2);
const print = (line) => process.stdout.write(`${line}\n`);
const consumer = new kafkajs.Kafka({
  brokers: servers.split(","),
  connectionTimeout: 30_000,
  logLevel: kafkajs.logLevel.ERROR,
}).consumer({ groupId: name, maxWaitTimeInMs: 500 });

consumer.on(consumer.events.END_BATCH_PROCESS, ({ payload }) => {
  print(`position ${BigInt(payload.lastOffset) + 1n}`);
});
await consumer.connect();
await consumer.subscribe({ topics: [name], fromBeginning: true });
await consumer.run({ eachMessage: async ({ message }) => print(`${message.offset} ${message.key}`) });
