// docs/operating/certificates.md: certificates by ACME, by the board's CA, by hand and from files; names in the hall; a real browser.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";

import { board, desk, machines } from "./install.mjs";
import { OUTSIDE } from "./machine.mjs";
import { DNS_API, acmeRoot, allQuiet, fires, hallAsks } from "./outside.mjs";
import { WORK, eventually, sh } from "./shell.mjs";

const { chromium } = createRequire(new URL("../browser/", import.meta.url))("playwright-core");

const ARGS = ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"];

const hostOf = (name) => `${name}.exam.example.org`;

/** Waits until a client that trusts one root alone gets the node's page. */
function trusted(name, root) {
  const host = hostOf(name);
  return eventually(() => sh(`curl -sSf -o /dev/null --noproxy '*' --cacert ${root} --resolve ${host}:443:${machines[name].address} https://${host}/`));
}

export async function byAcme() {
  await sh(`cp /usr/bin/lego ${desk().root}/usr/bin/; cp ${WORK}/acme.crt ${desk().root}/etc/`);
  // The API of the board's DNS provider.
  desk().write("/usr/bin/provider", `#!/bin/bash
    [ "$1" = present ] || exit 0
    body="{\\"host\\":\\"$2\\",\\"value\\":\\"$3\\"}"
    exec 3<>/dev/tcp/${new URL(DNS_API).host.replace(":", "/")}
    printf 'POST /set-txt HTTP/1.0\\r\\nContent-Length: %d\\r\\n\\r\\n%s' \${#body} "$body" >&3; cat <&3`);
  await desk().do("sudo chmod +x /usr/bin/provider");
  await eventually(async () => assert.equal((await desk().follow("sudo parikshactl web list")).match(/none yet/gu).length, 4));
  const renew = () => desk().follow("sudo parikshactl web renew --hook", {
    "'/usr": "'EXEC_PATH=/usr/bin/provider EXEC_POLLING_INTERVAL=1 LEGO_CA_CERTIFICATES=/etc/acme.crt /usr",
    PROVIDER: `exec --dns.disable-cp --dns.resolvers ${OUTSIDE}:53 --server https://${OUTSIDE}:14000/dir`,
  });
  console.log(await renew());
  for (const name of ["mumbai-1", "mumbai-2", "pune-1", "pune-2"]) await trusted(name, await acmeRoot());
  await desk().do("sudo rm /usr/bin/lego");
  await renew();
}

export async function inTheBrowser() {
  const [first, second] = [machines["mumbai-1"], machines["mumbai-2"]];
  assert.match(await first.follow("sudo pariksha-node doctor"), /LOOK +address .*\n.*names.answer true/u);
  for (const machine of [first, second]) {
    await machine.follow("sudo pariksha-node config set names.answer");
    await machine.follow("sudo systemctl restart pariksha-node");
  }
  const home = mkdtempSync(`${WORK}/home`);
  await sh(`mkdir -p ${home}/.pki/nssdb; certutil -d sql:${home}/.pki/nssdb -N --empty-password
    certutil -d sql:${home}/.pki/nssdb -A -t C,, -n acme -i ${await acmeRoot()}`);
  const options = { executablePath: await sh("command -v chromium"), args: ARGS, env: { HOME: home, PATH: process.env.PATH }, locale: "en-IN" };
  const visit = async (then = async () => {}) => {
    const browser = await chromium.launch(options);
    const page = await browser.newPage();
    page.setDefaultTimeout(90_000);
    try {
      // Playwright fails here where a person would be warned.
      const answer = await page.goto(`https://${hostOf("mumbai-1")}/`);
      assert.match((await answer.securityDetails()).issuer, /Pebble/u);
      const [{ number, code }] = board.candidates;
      await page.locator("form input").nth(0).fill(String(number));
      await page.locator("form input").nth(1).fill(code);
      await page.keyboard.press("Enter");
      await page.getByText("Resident1").first().waitFor();
      await eventually(async () => assert.equal(await page.evaluate(async () => (await navigator.serviceWorker.getRegistration())?.active?.state), "activated"));
      await then(page);
    } finally {
      await browser.close();
    }
  };
  try {
    hallAsks([first.address, second.address, OUTSIDE]);
    await visit();
    hallAsks([first.address, second.address]);
    for (const machine of [first, second]) await machine.drop("ip daddr 10.77.0.11-10.77.0.13");
    await first.follow("sudo systemctl restart pariksha-node");
    await visit(async (page) => {
      await first.do("sudo systemctl stop pariksha-node");
      assert.ok((await page.reload()).fromServiceWorker());
      await page.getByText("Resident1").first().waitFor();
    });
  } finally {
    hallAsks([OUTSIDE]);
    for (const machine of [first, second]) await machine.drop();
    await first.do("sudo systemctl start pariksha-node");
  }
}

export async function byOtherWays() {
  await desk().follow("sudo parikshactl web ca");
  await desk().follow("sudo parikshactl web renew --ca", { "web-ca": "web-ca --node pune-1" });
  await trusted("pune-1", `${desk().root}/etc/pariksha/web-ca/web-ca.crt`);

  await desk().follow("sudo parikshactl web request", { mumbai: "pune" });
  const home = `${desk().root}/home/it`;
  await sh(`cd ${home}; openssl x509 -req -in pune-1.csr -copy_extensions copy -CA ${WORK}/acme.crt -CAkey ${WORK}/acme.key -days 9 -out pune-1.pem`);
  assert.match((await desk().try("sudo parikshactl web put pune-2 pune-1.pem")).all, /another key/u);
  await desk().follow("sudo parikshactl web put", { mumbai: "pune" });
  await trusted("pune-1", `${WORK}/acme.crt`);
  await fires("ParikshaWebCertificateEnds", "ParikshaCentreHasAlarms");
  await desk().follow("sudo parikshactl web renew --ca", { "web-ca": "web-ca --node pune-1" });

  const own = machines["pune-2"];
  const bring = async (host) => {
    await sh(`cd ${own.root}/home/it; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=${host} -addext subjectAltName=DNS:${host} -keyout key.pem -out chain.pem`);
    await own.follow("sudo install -D -o");
    return `${own.root}/home/it/chain.pem`;
  };
  await bring(hostOf("pune-2"));
  for (const words of ["config set http.certificate_file", "config set http.key_file"]) await own.follow(`sudo pariksha-node ${words}`);
  await own.follow("sudo systemctl restart pariksha-node");
  await trusted("pune-2", `${own.root}/home/it/chain.pem`);
  const running = await own.service("pariksha-node", "MainPID");
  await trusted("pune-2", await bring(hostOf("pune-2")));
  own.write("good.pem", readFileSync(`${own.root}/home/it/chain.pem`));
  await bring("other.example.org");
  await eventually(async () => assert.match(await own.do("sudo pariksha-node doctor"), /LOOK +https .* not for the name/u));
  await trusted("pune-2", `${own.root}/home/it/good.pem`);
  assert.equal(await own.service("pariksha-node", "MainPID"), running);
  await allQuiet();
}
