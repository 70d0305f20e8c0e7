import kafkajs from "kafkajs";

const kafka = new kafkajs.Kafka({
  brokers: ["127.0.0.1:9092"],
  connectionTimeout: 10_000,
  logLevel: kafkajs.logLevel.NOTHING,
});
const admin = kafka.admin();
await admin.connect();
let unread = (await admin.fetchTopicOffsets("ledger")).filter(({ low, high }) => low !== high);
await admin.disconnect();

// KafkaJS reads only in a group. A new one starts at the beginning.
const consumer = kafka.consumer({ groupId: crypto.randomUUID(), maxWaitTimeInMs: 100 });
await consumer.connect();
await consumer.subscribe({ topic: "ledger", fromBeginning: true });

const balances = new Map();
const applied = new Map();
await new Promise((resolve, reject) => {
  if (unread.length === 0) return resolve(null);
  consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
  consumer.on(consumer.events.END_BATCH_PROCESS, ({ payload }) => {
    const next = Number(payload.lastOffset) + 1;
    unread = unread.filter((end) => end.partition !== payload.partition || next < Number(end.high));
    if (unread.length === 0) resolve(null);
  });
  consumer.run({
    autoCommit: false,
    eachMessage: async ({ partition, message }) => {
      if (Number(message.offset) <= applied.get(partition)) return; // Repeated after a rebalance.
      applied.set(partition, Number(message.offset));
      const account = String(message.key);
      balances.set(account, (balances.get(account) ?? 0) + Number(message.value));
    },
  });
});
await consumer.disconnect();
for (const account of [...balances.keys()].sort()) console.log(account, balances.get(account));
