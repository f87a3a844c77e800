// Runs the printed lines of a producer or a reader with Confluent's Node client. Answers each line of JSON with one line.

const { readFileSync } = require("node:fs");
const { createInterface } = require("node:readline");

const protobuf = require("@bufbuild/protobuf");
const { FileDescriptorSetSchema } = require("@bufbuild/protobuf/wkt");
const schemaRegistry = require("@confluentinc/schemaregistry");

const TOPIC = "parcels";
const AsyncFunction = (async () => {}).constructor;
const readers = new Map();

/** Stands in for the code that the build has generated. */
function messageSchema(job) {
  if (job.format !== "PROTOBUF") {
    return undefined;
  }
  const set = protobuf.fromBinary(FileDescriptorSetSchema, readFileSync(`${job.directory}/descriptors`));
  return protobuf.createFileRegistry(set).getMessage("post.Parcel");
}

/** Runs the job's lines, and returns the value of an expression after them. */
function evaluate(job, expression) {
  const client = new schemaRegistry.SchemaRegistryClient({ baseURLs: [job.url], maxRetries: 0 });
  const scope = { ...protobuf, ...schemaRegistry, client, schemaId: job.id, OrderSchema: messageSchema(job) };
  return new AsyncFunction(...Object.keys(scope), `${job.lines}\nreturn ${expression};`)(...Object.values(scope));
}

async function write(job) {
  const schema = messageSchema(job);
  const encode = await evaluate(job, schema ? "encode" : `(value) => serializer.serialize("${TOPIC}", value)`);
  const record = await encode(schema ? protobuf.fromJson(schema, job.value) : job.value);
  return record.toString("base64");
}

async function read(job) {
  const schema = messageSchema(job);
  if (!readers.has(job.reader)) {
    const decoder = schema ? "decode" : `(record) => deserializer.deserialize("${TOPIC}", record)`;
    readers.set(job.reader, await evaluate(job, decoder));
  }
  const value = await readers.get(job.reader)(Buffer.from(job.record, "base64"));
  return schema ? protobuf.toJson(schema, value) : value;
}

async function main() {
  for await (const line of createInterface({ input: process.stdin })) {
    const job = JSON.parse(line);
    const answer = await (job.reader ? read(job) : write(job)).then(
      (result) => ({ result }),
      (error) => ({ error: String(error) }),
    );
    console.log(JSON.stringify(answer));
  }
}

main();
