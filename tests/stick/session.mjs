// The programs of the package pariksha-kiosk under Xvfb, with their firewall, at real nodes. This process's namespaces are the computer.
// Keys come through X, as a keyboard's do. Playwright looks on through a debugging port, which a stick does not have.
import assert from "node:assert/strict";
import { existsSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { after } from "node:test";

import { PATIENCE_MS, skips } from "../browser/drivers/waiting.mjs";
import { WORK, eventually, run, sh } from "../installed/shell.mjs";
import { CA, DOMAIN, IN_HALL, MOCK, WHO, atCentre, connects, inHall, inOrder, isRecorded, listener, logOf, nodes, numbersAfterClosing, openHall, start } from "./hall.mjs";

const { chromium } = createRequire(new URL("../browser/", import.meta.url))("playwright-core");

const COMPUTER = "10.74.0.100";
const PROGRAMS = "/usr/lib/pariksha-kiosk";
const STATE = "/var/lib/pariksha-kiosk";
const SAVED = "/media/pariksha/saved";
const AS_USER = ["setpriv", "--reuid=pariksha-kiosk", "--regid=pariksha-kiosk", "--init-groups"];

/** Chromium's shortcuts that open, close or leave something, and a desktop's. */
const SHORTCUTS = [
  ..."bdefghjklnopqrstuw19".split("").map((key) => `ctrl+${key}`), ..."abcdgijmnopqrtw".split("").map((key) => `ctrl+shift+${key}`),
  "F1", "F3", "F6", "F7", "F10", "F11", "F12", "shift+F10", "shift+Escape", "Menu", "Print", "ctrl+F4", "ctrl+Tab", "ctrl+Next",
  "alt+d", "alt+e", "alt+f", "alt+Home", "alt+Left", "alt+Right", "alt+F4", "alt+Tab", "alt+space", "alt+shift+i", "alt+shift+t",
  "ctrl+alt+t", "ctrl+alt+Delete", "XF86Back", "XF86HomePage", "XF86Search", "XF86Close", "XF86New",
];
/** What the key K types on each keyboard, in the menu's order. */
const TYPED_BY_K = ["k", "क", "क", "ک", "ক", "ક", "ڪ", "ಕ", "క"];
/** X's codes of keys whose names the layout of the moment may lack. */
const KEY_CODES = { 1: 10, k: 45 };

process.env.DISPLAY = ":74";
const read = (file) => readFileSync(file, "utf8").trim();
const press = (...keys) => sh(`xdotool key ${keys.join(" ")}`);
const asUser = (command) => run([...AS_USER, "bash", "-c", command]);
const windows = async () => (await sh("xprop -root _NET_CLIENT_LIST")).match(/0x\w+/gu) ?? [];
const showsMessage = (title) => eventually(() => sh(`xdotool getactivewindow getwindowname | grep -Fx '${title}'`));
const browserId = () => sh("pgrep --oldest --uid pariksha-kiosk --exact chromium");

let browser, page, devtools, killFinder, killSession;
after(() => browser?.close());

/** Installs the package over this machine's files, for these namespaces only, and does what deploy/stick adds. */
async function install() {
  await sh(`package=$(deploy/kiosk/package ${WORK}); cd ${WORK}
    mkdir layers; mount -t tmpfs layers layers
    for folder in etc usr var/lib media; do
      mkdir -p layers/$folder/{upper,work}
      mount -t overlay -o lowerdir=/$folder,upperdir=layers/$folder/upper,workdir=layers/$folder/work overlay /$folder
    done
    dpkg-deb --fsys-tarfile $package | tar -x -C / --no-overwrite-dir
    systemd-sysusers pariksha-kiosk.conf
    mkdir -p state ${STATE} /etc/pariksha-kiosk /tmp/.X11-unix
    mount --bind state ${STATE}
    mount -t tmpfs x11 /tmp/.X11-unix
    install -d -o pariksha-kiosk ${SAVED}
    cp ${CA}/web-ca.crt /etc/pariksha-kiosk/ca.crt
    echo ${DOMAIN} >/etc/pariksha-kiosk/domain
    rm -f /etc/hosts /etc/resolv.conf
    echo "127.0.0.1 localhost $(hostname)" >/etc/hosts
    touch /etc/resolv.conf
    echo 'CHROMIUM_FLAGS="$CHROMIUM_FLAGS --remote-debugging-port=9222"' >/etc/chromium.d/test
    ip link add cable type veth peer name computer netns hall
    ip address add ${COMPUTER}/24 dev cable; ip link set cable up
    ip -n hall link set computer master lan up`);
  start("xvfb", ["Xvfb", process.env.DISPLAY, "-screen", "0", "1024x768x24", "-nolock", "-noreset"]);
}

/** What the stick's units start at a boot. */
async function boot() {
  await sh(`echo "127.0.0.1 localhost $(hostname)" >/etc/hosts; rm -rf /run/pariksha-kiosk; ${PROGRAMS}/prepare`);
  killFinder = start("find-nodes", [`${PROGRAMS}/find-nodes`]);
  killSession = start("session", [...AS_USER, "env", "-i", "PATH=/usr/bin", "LANG=C.UTF-8", `DISPLAY=${process.env.DISPLAY}`,
    "dbus-run-session", `${PROGRAMS}/session`]);
}

async function killAll() {
  await Promise.all([killFinder(), killSession()]);
  await eventually(() => sh("! pkill -KILL --uid pariksha-kiosk --runstates R,S,D"));
}

/** Waits until the watchdog has seen the page so many times, and looks on. */
async function attach(times) {
  await eventually(() => assert.equal(logOf("session").match(/^showing /gmu)?.length, times), 300);
  browser = await chromium.connectOverCDP("http://127.0.0.1:9222", { noDefaults: true });
  devtools = await browser.newBrowserCDPSession();
  page = browser.contexts()[0].pages().find((each) => each.url().startsWith("https:"));
  page.setDefaultTimeout(PATIENCE_MS);
}

const click = (does) => page.locator(`[data-do=${does}]`).first().click();
const field = () => page.locator("[data-number]");

async function answer(number, safety) {
  await field().fill(number);
  await page.locator(`article :is(${safety.map((each) => `[data-safety=${each}]`)})`).waitFor();
}

/** Presses each shortcut, and then a letter, which must be the only key that the page gets. Nothing may have opened meanwhile. */
async function staysInThePage(shortcuts) {
  const opened = [];
  await devtools.send("Target.setDiscoverTargets", { discover: true });
  const note = ({ targetInfo }) => targetInfo.type === "page" && !targetInfo.url.includes(".top-chrome") && opened.push(targetInfo.url);
  devtools.on("Target.targetCreated", note);
  await page.evaluate(() => {
    window.onkeydown = ({ code }) => {
      if (!/^(?:Control|Shift|Alt|Meta|CapsLock|NumLock)/u.test(code)) window.pressed.push(code);
      // The letter would spoil the answer.
      return code !== "KeyZ";
    };
  });
  for (const shortcut of shortcuts) {
    await page.evaluate(() => (window.pressed = []));
    await press(shortcut, "z");
    await page.waitForFunction(() => window.pressed.includes("KeyZ")).catch(() => assert.fail(`${shortcut} took the keyboard away`));
    assert.deepEqual(await page.evaluate(() => window.pressed), ["KeyZ"], shortcut);
  }
  devtools.off("Target.targetCreated", note);
  assert.deepEqual(opened, []);
  assert.equal((await windows()).length, 1);
}

inOrder("the exam stick's session", {
  async "the firewall lets nothing in, and the user reaches no server beside the nodes"() {
    await openHall();
    await install();
    start("mock", [...IN_HALL, ...listener(MOCK, 443)]);
    start("listener", listener(COMPUTER, 23400));
    await eventually(async () => assert.equal((await asUser(connects(MOCK, 443))).code, 0));
    await eventually(() => inHall(connects(COMPUTER, 23400)));
    await sh(`${PROGRAMS}/prepare`);
    for (const [address, port] of [[MOCK, 443], [nodes[0].address, 53]]) assert.notEqual((await asUser(connects(address, port))).code, 0);
    await assert.rejects(sh(connects(MOCK, 443)));
    await assert.rejects(inHall(connects(COMPUTER, 23400)));
  },

  async "only a valid certificate of the board's CA opens the firewall"() {
    const servers = [
      { name: "valid" }, { name: "foreign", ca: "other" }, { name: "misnamed", host: "another" },
      { name: "expired", aheadDays: 20 }, { name: "expired-before-the-image", days: 1 },
    ].map((server, index) => ({ ...server, port: 23401 + index }));
    const request = "openssl req -x509 -key impostor.key";
    await inHall(`openssl ecparam -genkey -name prime256v1 -out impostor.key; ${request} -subj /CN=other -out other.crt; cp impostor.key other.key`);
    for (const { name, host = name, days = 10, ca = `${CA}/web-ca` } of servers) {
      await inHall(`${request} -subj /O=test -CA ${ca}.crt -CAkey ${ca}.key -days ${days} -out ${name}.crt \
        -addext subjectAltName=DNS:${host}.${DOMAIN} -addext basicConstraints=CA:FALSE`);
    }
    start("impostors", [...IN_HALL, process.execPath, new URL("impostors.mjs", import.meta.url).pathname, MOCK, JSON.stringify(servers)]);
    await eventually(() => assert.match(logOf("impostors"), /listening/u));
    writeFileSync(`${STATE}/nodes`, servers.map(({ name, port }) => `${name}.${DOMAIN}:${port} ${MOCK}\n`).join(""));
    await sh("date +%s --date '2 days' >/etc/pariksha-kiosk/built");
    const kill = start("find-nodes", [`${PROGRAMS}/find-nodes`]);
    assert.equal(await eventually(() => read("/run/pariksha-kiosk/answering")), `https://valid.${DOMAIN}:23401`);
    for (const { name, port } of servers) assert.equal((await asUser(connects(MOCK, port))).code === 0, name === "valid", name);
    await kill();
    await sh("date +%s >/etc/pariksha-kiosk/built");
  },

  async "it finds both nodes by one name server, and loads a page again that stays white"() {
    await boot();
    await showsMessage("Looking for the exam servers");
    await sh(`nft 'add table ip white; add chain ip white out { type filter hook output priority -1; }
      add rule ip white out meta skuid pariksha-kiosk tcp dport 443 drop'
      echo nameserver ${nodes[0].address} >/etc/resolv.conf`);
    await eventually(() => assert.match(logOf("session"), /starting the browser again/u), 300);
    await sh("nft delete table ip white");
    await attach(1);
    assert.deepEqual(read("/run/pariksha-kiosk/answering").split("\n").sort(), nodes.map(({ origin }) => origin));
    assert.equal(page.url(), `${read(`${STATE}/session/address`)}/`);
    assert.deepEqual(await page.evaluate(() => [screenX, screenY, outerWidth, outerHeight]), [0, 0, 1024, 768]);
  },

  async "each request names the stick"() {
    assert.match(read(`${STATE}/number`), /^[0-9A-F]{12}$/u);
    assert.equal(read("/media/pariksha/number.txt"), read(`${STATE}/number`));
    const [request] = await Promise.all([page.waitForRequest(/\/api\//u), page.evaluate(() => fetch("/api/openapi.json").then(() => {}))]);
    assert.ok((await request.allHeaders())["user-agent"].endsWith(` ParikshaStick/${read(`${STATE}/number`)}`));
  },

  async "the keyboard of each medium types its script"() {
    await page.locator("#code").evaluate((input) => {
      input.onbeforeinput = ({ data }) => void (window.typed = data);
      input.focus();
    });
    const types = (letter, seconds) => eventually(async () => {
      await press(KEY_CODES.k);
      assert.equal(await page.evaluate(() => window.typed), letter);
    }, seconds);
    // An earlier choice, or the session's reset at sign-in, may take effect after this one.
    const chooses = (index, letter) => eventually(async () => {
      await press(`super+${KEY_CODES[1] + index}`);
      await types(letter, 20);
    });
    // Two neighbours type the same letter, so English comes between them.
    for (const [index, letter] of TYPED_BY_K.entries()) {
      await chooses(0, "k");
      await chooses(index, letter);
    }
    const visible = () => sh("xdotool search --onlyvisible --maxdepth 1 --name ''");
    const withoutMenu = await visible();
    await press("super+space");
    await eventually(async () => assert.notEqual(await visible(), withoutMenu));
    await press("Return");
    await types("k");
  },

  async "no shortcut takes the keyboard from an exam"() {
    await page.locator("#candidate").fill(WHO.candidate);
    await page.locator("#code").fill(WHO.code);
    await press("Return");
    await click("confirm");
    await page.locator("button[data-sitting]").click();
    await page.locator("#has-read").check();
    await click("begin");
    await field().waitFor();
    await isRecorded(read(`${STATE}/number`), COMPUTER);
    await staysInThePage(SHORTCUTS);
    for (const lock of ["Caps_Lock", "Num_Lock"]) await staysInThePage([`${lock} ctrl+t ${lock}`]);
    await staysInThePage(["Shift_L mousemove 500 400 click 3 key"]);
  },

  async "keys for editing work"() {
    await field().fill("12");
    await press("ctrl+a", "ctrl+c", "End", "ctrl+v");
    await eventually(async () => assert.equal(await field().inputValue(), "1212"));
    await answer("101", ["node", "district", "centre"]);
  },

  async "the watchdog closes another tab"() {
    const [tab] = await Promise.all([page.context().waitForEvent("page"), devtools.send("Target.createTarget", { url: `${page.url()}reached` })]);
    await eventually(() => assert.ok(tab.isClosed()));
    await staysInThePage(["F1"]);
  },

  async "staff get the answers file, and cannot clear unsent answers"() {
    await page.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
    for (const node of nodes) await node.kill();
    await click("next");
    await page.getByRole("heading", { name: "Question 2" }).waitFor();
    await answer("102", ["device"]);
    await eventually(async () => {
      await skips(page, 60_000);
      assert.ok(await page.getByRole("button", { name: "Save the answers file" }).isVisible());
    });
    await page.getByRole("button", { name: "Save the answers file" }).click();
    await eventually(() => assert.deepEqual(readdirSync(SAVED), ["pariksha-100001-1.answers"]));
    await staysInThePage(["F1"]);
    await press("ctrl+shift+Delete");
    await showsMessage("Not cleared");
    await press("Return");
  },

  async "the watchdog starts a browser that has ended"() {
    await sh(`kill -KILL ${await browserId()}`);
    await attach(2);
    await page.locator("[data-do=confirm]").waitFor();
  },

  async "a restarted stick opens the same address without its node, and delivers to the other"() {
    const [address, number] = [page.url(), read(`${STATE}/number`)];
    await killAll();
    await boot();
    await attach(3);
    assert.deepEqual([page.url(), read(`${STATE}/number`)], [address, number]);
    const other = nodes.find(({ origin }) => !address.startsWith(origin));
    other.start();
    await click("confirm");
    await eventually(async () => assert.equal((await atCentre()).answered, 2));
    assert.match(await other.do(`answers import ${SAVED}/*.answers`), /held already/u);
  },

  async "after the hand-in and the sign-out, staff clear the stick"() {
    for (const does of ["review", "submit", "submit-yes"]) await click(does);
    await page.getByText("Write down the reference.").waitFor();
    assert.deepEqual(await page.locator("main button:visible").allInnerTexts(), ["Back to your exams", "Sign out"]);
    const hasLayout = (layout) => eventually(() => sh(`setxkbmap -query | grep 'layout: *${layout}$'`));
    await press("super+2");
    await hasLayout("in");
    for (const does of ["to-list", "sign-out"]) await click(does);
    await page.locator("#candidate").waitFor();
    await hasLayout("us");
    await press("ctrl+shift+Delete");
    await showsMessage("Clear this stick?");
    await press("Return");
    await eventually(() => assert.ok(existsSync("/run/pariksha-kiosk/session/cleared")));
    assert.deepEqual(readdirSync(`${STATE}/session`), []);
    assert.deepEqual(readdirSync(SAVED), ["pariksha-100001-1.answers"]);
    await eventually(async () => assert.deepEqual(await atCentre(), { answered: 2, isHandedIn: true }));
    assert.deepEqual(await numbersAfterClosing(), ["101", "102"]);
  },
}, async () => [
  await page?.locator("body").innerText({ timeout: 5000 }).catch(String),
  await sh(`cd ${WORK}; tail -n 10 find-nodes.log; grep -v dbus session.log | tail -n 10`),
].join("\n"));
