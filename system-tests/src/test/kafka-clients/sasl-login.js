// Produces one record over SASL_SSL with kafkajs, for SecureKafkaClientsTest.
import { readFileSync } from "node:fs";
import process from "node:process";
import kafkajs from "kafkajs";

const [topic, mechanism] = process.argv.slice(2);
const producer = new kafkajs.Kafka({
  brokers: [process.env.BROKERS],
  connectionTimeout: 30_000,
  authenticationTimeout: 30_000,
  logLevel: kafkajs.logLevel.ERROR,
  ssl: { ca: readFileSync(process.env.CA_FILE) },
  sasl: { mechanism, username: "admin", password: process.env.PASSWORD },
}).producer();

await producer.connect();
await producer.send({ topic, messages: [{ value: mechanism }] });
await producer.disconnect();
