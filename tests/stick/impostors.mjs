// HTTPS servers with the certificates that session.mjs has made. Arguments: the address, and their list as JSON.
import { readFileSync } from "node:fs";
import { createServer } from "node:https";

const DAY_MS = 86_400_000;
const [address, list] = process.argv.slice(2);

for (const { name, port, aheadDays = 0 } of JSON.parse(list)) {
  createServer({ key: readFileSync("impostor.key"), cert: readFileSync(`${name}.crt`) }, (_, response) => {
    response.writeHead(200, { date: new Date(Date.now() + aheadDays * DAY_MS).toUTCString() }).end();
  }).listen(port, address);
}
console.log("listening");
