// What stands around the machines: their network, a name server, an ACME server, and Prometheus.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";

import { OUTSIDE } from "./machine.mjs";
import { WORK, eventually, serve, sh } from "./shell.mjs";

export const DNS_API = `http://${OUTSIDE}:8055`;

export async function theNetwork() {
  await sh(`mkdir -p /run/netns; mount -t tmpfs tmpfs /run/netns
    ip link set lo up; ip link add lan type bridge; ip address add ${OUTSIDE}/24 dev lan; ip link set lan up
    touch ${WORK}/resolv.conf; mount --bind ${WORK}/resolv.conf /etc/resolv.conf`);
}

export async function begin() {
  await sh(`openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=acme -addext subjectAltName=IP:${OUTSIDE} \
      -keyout ${WORK}/acme.key -out ${WORK}/acme.crt`);
  hallAsks([OUTSIDE]);
  serve(`exec pebble-challtestsrv -dns01 ${OUTSIDE}:53 -management ${OUTSIDE}:8055 -http01 '' -https01 '' -tlsalpn01 '' -defaultIPv4 '' -defaultIPv6 ''`);
  const pebble = { listenAddress: `${OUTSIDE}:14000`, managementListenAddress: `${OUTSIDE}:15000`, certificate: "acme.crt", privateKey: "acme.key", httpPort: 80 };
  writeFileSync(`${WORK}/pebble.json`, JSON.stringify({ pebble }));
  serve(`cd ${WORK}; PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 exec pebble -config pebble.json -dnsserver ${OUTSIDE}:53`);
}

/** Which name servers the hall's computer asks. */
export const hallAsks = (servers) => writeFileSync(`${WORK}/resolv.conf`, servers.map((server) => `nameserver ${server}\n`).join(""));

/** Enters a name at the name server. */
export const enter = (host, address) => eventually(() => fetch(`${DNS_API}/add-a`, { method: "POST", body: JSON.stringify({ host, addresses: [address] }) }));

/** The root of the ACME server, as a file. */
export async function acmeRoot() {
  await sh(`curl -sf --noproxy '*' --cacert ${WORK}/acme.crt https://${OUTSIDE}:15000/roots/0 >${WORK}/acme-root.crt`);
  return `${WORK}/acme-root.crt`;
}

/** No venue has its own nodes here: tests/monitoring/venues.yml causes those alarms. */
const RULES = [...readFileSync("deploy/monitoring/rules.yml", "utf8").matchAll(/alert: (?!ParikshaVenues)(\w+)/gu)].map(([, name]) => name);
const fired = new Set();

/** Prometheus with the files that the guide made on a machine. It looks more often, and no alarm waits. */
export async function monitor(machine) {
  await sh(`cp -r ${machine.root}/etc/prometheus ${WORK}/; cd ${WORK}/prometheus; sed -i '/^ *for:/d' rules.yml; sed -i 's/15s/5s/' prometheus.yml`);
  serve(`cd ${WORK}/prometheus; exec prometheus --config.file=prometheus.yml --storage.tsdb.path=data --web.listen-address=127.0.0.1:9090`);
}

/** Prometheus gets the list of portals that the guide made on a machine. */
export const monitorPortals = (machine) => sh(`cp ${machine.root}/etc/prometheus/portals.yml ${WORK}/prometheus/`);

export async function query(expression) {
  const answer = await fetch(`http://127.0.0.1:9090/api/v1/query?${new URLSearchParams({ query: expression })}`);
  return (await answer.json()).data.result;
}

async function firing() {
  const { data } = await (await fetch("http://127.0.0.1:9090/api/v1/alerts")).json();
  return data.alerts.map(({ labels }) => labels.alertname);
}

/** Waits until the alarm that always fires is the only one. */
export const allQuiet = () => eventually(async () => assert.deepEqual(await firing(), ["ParikshaAlive"]), 180);

export async function fires(...names) {
  for (const name of names) {
    await eventually(async () => assert.ok((await firing()).includes(name), `${name} does not fire, but ${await firing()}`));
    fired.add(name);
  }
}

export const neverFired = () => RULES.filter((name) => !fired.has(name));
