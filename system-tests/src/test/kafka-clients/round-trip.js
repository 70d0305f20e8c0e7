// The round trip of KafkaClientsTest with kafkajs.
import process from "node:process";
import kafkajs from "kafkajs";

const RECORDS_PER_ROUND = 50;

const [servers, name] = process.argv.slice(2);
const kafka = new kafkajs.Kafka({
  brokers: servers.split(","),
  connectionTimeout: 30_000,
  // Standard output is for the records.
  logCreator: () => (entry) => process.stderr.write(`${JSON.stringify(entry.log)}\n`),
});

async function createTopic() {
  const admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({
    topics: [{ topic: name, numPartitions: 3, replicationFactor: 3 }],
    timeout: 30_000,
  });
  await admin.disconnect();
}

async function produce(first) {
  const producer = kafka.producer({ idempotent: true });
  await producer.connect();
  await producer.send({
    topic: name,
    compression: kafkajs.CompressionTypes.GZIP,
    messages: Array.from({ length: RECORDS_PER_ROUND }, (_, i) => ({
      key: `key-${first + i}`,
      value: `value-${first + i}`,
    })),
  });
  await producer.disconnect();
}

async function consume() {
  const consumer = kafka.consumer({ groupId: name, maxWaitTimeInMs: 500 });
  await consumer.connect();
  await consumer.subscribe({ topics: [name], fromBeginning: true });
  let count = 0;
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.COMMIT_OFFSETS, () => count >= RECORDS_PER_ROUND && resolve());
    const eachMessage = async ({ partition, message }) => {
      process.stdout.write(`${partition} ${message.offset} ${message.key} ${message.value}\n`);
      count++;
    };
    consumer.run({ eachMessage }).catch(reject);
  });
  await consumer.disconnect();
}

await createTopic();
for (const first of [0, RECORDS_PER_ROUND]) {
  await produce(first);
  await consume();
}
