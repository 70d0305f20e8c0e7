// Writes the types of the HTTP API to target/. The console names a schema as Api.<Name> in JSDoc.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import openapiTS, { astToString } from "openapi-typescript";
import { parse } from "yaml";

const source = new URL("../../../../listeners/http/src/main/resources/dev/funes/http/openapi/", import.meta.url);
const target = new URL("target/", import.meta.url);
const read = (name) => parse(readFileSync(new URL(name, source), "utf8"));

const api = { ...read("base.yaml"), paths: {}, components: {} };
for (const { paths, components } of readdirSync(source).map(read)) {
  Object.assign(api.paths, paths);
  for (const [kind, entries] of Object.entries(components ?? {})) {
    api.components[kind] = { ...api.components[kind], ...entries };
  }
}

const aliases = Object.keys(api.components.schemas).map(
  (name) => `  type ${name} = import("./openapi.js").components["schemas"]["${name}"];\n`,
);
mkdirSync(target, { recursive: true });
writeFileSync(new URL("openapi.d.ts", target), astToString(await openapiTS(api, { defaultNonNullable: false })));
writeFileSync(new URL("api.d.ts", target), `declare namespace Api {\n${aliases.join("")}}\n`);
