import kafkajs from "kafkajs";

const [account, amount] = process.argv.slice(2);
const kafka = new kafkajs.Kafka({
  brokers: ["127.0.0.1:9092"],
  connectionTimeout: 10_000,
  logLevel: kafkajs.logLevel.NOTHING,
});
const producer = kafka.producer({ idempotent: true });
await producer.connect();
await producer.send({ topic: "ledger", messages: [{ key: account, value: `${BigInt(amount)}` }] });
await producer.disconnect();
