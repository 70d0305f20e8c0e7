// Uses two clients of the schema registry with kafkajs. The arguments are the HTTP URLs of two nodes and a Kafka address.
import process from "node:process";
import { create, createFileRegistry, createMutableRegistry } from "@bufbuild/protobuf";
import { FileDescriptorProtoSchema, file_google_protobuf_timestamp } from "@bufbuild/protobuf/wkt";
import confluent from "@confluentinc/schemaregistry";
import kafkajsRegistry from "@kafkajs/confluent-schema-registry";
import kafkajs from "kafkajs";

const [writerUrl, readerUrl, broker] = process.argv.slice(2);
const print = (line) => process.stdout.write(`${line}\n`);

const AVRO = '{"type": "record", "name": "Order", "namespace": "shop", "fields": [{"name": "item", "type": "string"}]}';
const PROTOBUF = 'syntax = "proto3"; package shop; message Order { string item = 1; }';
const JSON_SCHEMA = '{"type": "object", "properties": {"item": {"type": "string"}}, "required": ["item"]}';

/** Descriptors as generated code has them: the second message of a file with a well-known import and another one. */
function descriptors() {
  const file = (fields) => create(FileDescriptorProtoSchema, { package: "shop", syntax: "proto3", ...fields });
  const field = (name, number, typeName) => ({
    name,
    jsonName: name,
    number,
    label: 1,
    type: typeName ? 11 : 9,
    typeName,
  });
  const money = file({ name: "shop/money.proto", messageType: [{ name: "Money", field: [field("currency", 1)] }] });
  const imports = [money, file_google_protobuf_timestamp.proto];
  const fields = [field("item", 1), field("price", 2, ".shop.Money"), field("at", 3, ".google.protobuf.Timestamp")];
  const order = file({
    name: "shop/order.proto",
    dependency: imports.map(({ name }) => name),
    messageType: [{ name: "Unused" }, { name: "Order", field: fields }],
  });
  return createFileRegistry(order, (name) => imports.find((each) => each.name === name));
}

/** Each case has a topic, a value for it, and the function that reads the value through the other node. */
async function confluentCases() {
  const [writer, reader] = [writerUrl, readerUrl].map((url) => new confluent.SchemaRegistryClient({ baseURLs: [url] }));
  await writer.register("confluent-avro-value", { schema: AVRO });
  await writer.register("confluent-json-value", { schemaType: "JSON", schema: JSON_SCHEMA });
  const Order = descriptors().getMessage("shop.Order");
  const order = { item: "käse" };
  const formats = {
    Avro: [{ useLatestVersion: true }, order],
    Protobuf: [
      { autoRegisterSchemas: true, registry: createMutableRegistry(Order) },
      create(Order, { ...order, price: { currency: "EUR" }, at: { seconds: 60n } }),
    ],
    Json: [{ useLatestVersion: true, validate: true }, order],
  };
  const cases = [];
  for (const [format, [config, message]] of Object.entries(formats)) {
    const topic = `confluent-${format.toLowerCase()}`;
    const serializer = new confluent[`${format}Serializer`](writer, confluent.SerdeType.VALUE, config);
    const deserializer = new confluent[`${format}Deserializer`](reader, confluent.SerdeType.VALUE, {});
    const value = await serializer.serialize(topic, message);
    cases.push({ topic, value, read: (bytes) => deserializer.deserialize(topic, bytes) });
  }
  await writer
    .register("confluent-avro-value", { schema: AVRO.replace('"string"', '"int"') })
    .catch((error) => print(`incompatible ${error.status} ${error.message.includes("item")}`));
  return cases;
}

async function kafkajsCases() {
  const [writer, reader] = [writerUrl, readerUrl].map((host) => new kafkajsRegistry.SchemaRegistry({ host }));
  const cases = [];
  for (const [type, schema] of Object.entries({ AVRO, PROTOBUF, JSON: JSON_SCHEMA })) {
    const topic = `kafkajs-${type.toLowerCase()}`;
    const { id } = await writer.register({ type, schema }, { subject: `${topic}-value` });
    cases.push({ topic, value: await writer.encode(id, { item: "käse" }), read: (bytes) => reader.decode(bytes) });
  }
  return cases;
}

const cases = [...(await confluentCases()), ...(await kafkajsCases())];
const kafka = new kafkajs.Kafka({ brokers: [broker], logLevel: kafkajs.logLevel.NOTHING, retry: { retries: 10 } });
const admin = kafka.admin();
const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
const consumer = kafka.consumer({ groupId: "schemas", maxWaitTimeInMs: 200 });
await Promise.all([admin.connect(), producer.connect(), consumer.connect()]);

await admin.createTopics({
  topics: cases.map(({ topic }) => ({
    topic,
    numPartitions: 1,
    configEntries: [
      { name: "schema.subject", value: `${topic}-value` },
      { name: "schema.mode", value: "framed" },
    ],
  })),
});
for (const { topic, value } of cases) {
  const rejection = await producer
    .send({ topic, messages: [{ value: value.subarray(0, -1) }] })
    .catch((error) => error);
  if (rejection.type !== "INVALID_RECORD") print(`${topic} did not reject a truncated value: ${rejection}`);
  await producer.send({ topic, messages: [{ value }] });
}

const received = new Map();
await consumer.subscribe({ topics: cases.map(({ topic }) => topic), fromBeginning: true });
await new Promise((resolve, reject) => {
  const eachMessage = async ({ topic, message }) => {
    if (received.set(topic, message.value).size === cases.length) resolve();
  };
  consumer.run({ eachMessage }).catch(reject);
});
for (const { topic, read } of cases) {
  const response = await globalThis.fetch(`${readerUrl}/api/v1/topics/${topic}/records?decode&waitMillis=20000`);
  const [record] = (await response.json()).records;
  print(`${topic} ${(await read(received.get(topic))).item} ${record.decoded ?? record.decodeProblem}`);
}
await Promise.all([admin.disconnect(), producer.disconnect(), consumer.disconnect()]);
