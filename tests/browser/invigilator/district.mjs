// Mumbai's two nodes with two halls, and candidates who sit by the API and send heartbeats as the page does.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { answersFile } from "../../../node/web/js/device/answers_file.js";
import { MARKUP } from "../console/desk.mjs";
import { officersWithSessions } from "../console/people.mjs";
import { CONSOLE, Candidate, asOfficer, atNode, both, ctl, eventually, file, inIndia, local, path } from "../console/system.mjs";

export const NAMES = ["mumbai-1", "mumbai-2"];
export const NODES = [27, 28].map((offset) => `http://localhost:${Number(new URL(CONSOLE).port) + offset}`);
const OPERATORS = [37, 38].map((offset) => `http://127.0.0.1:${Number(new URL(CONSOLE).port) + offset}`);
export const [SITTING, SHORT, LATER, CODE] = [1, 2, 3, "7K2M-9QXD-4HTB-6WRC"];
const GIVEN = "Asha Imran Kavita Prakash Santosh Swati Rohini Nilesh Archana Hemant".split(" ");
const FAMILY = "Patil Shaikh Mane Shinde Jadhav Wagh".split(" ");

export class Sitter extends Candidate {
  async call(address, body) {
    try {
      const reply = await super.call(address, body);
      if (reply.file_key) this.started = reply;
      return reply;
    } catch (error) {
      if (error instanceof TypeError) this.node = NODES.find((node) => node !== this.node);
      throw error;
    }
  }

  /** One more answer, as the page would save it in a file. */
  async answersFile(sitting) {
    const { epoch, file_key: fileKey } = this.started;
    const answer = { epoch: epoch.number, item: 3, seq: 3, response: { choice: 1 }, marked: false };
    const record = { candidate: this.candidate, sitting, fileKey, epoch, tokens: { [epoch.number]: this.token } };
    const { blob } = await answersFile({ record, clock: { at: Date.now }, answers: new Map([[3, answer]]) });
    this.responses.push(answer);
    return { name: "one.answers", mimeType: "application/octet-stream", buffer: Buffer.from(await blob.arrayBuffer()) };
  }
}

/** The 60 of Hall 3, by their seats. */
export const seats = Object.fromEntries(Array.from({ length: 60 }, (_, n) => {
  const [row, place] = [Math.floor(n / 10), n % 10];
  const seat = `${"ABCDEF"[row]}${place + 1}`;
  const name = seat === "C5" ? `Asha ${MARKUP}` : `${GIVEN[place]} ${FAMILY[row]}`;
  return [seat, Object.assign(new Sitter(NODES[n % 2], 700_001 + n, CODE), { seat, name, url: `${NODES[n % 2]}/` })];
}));
/** Alone in Hall 4, with an exam of five seconds. */
export const neighbour = new Sitter(NODES[0], 700_100, CODE);

/** Whoever is in it sends heartbeats. */
export const beating = new Set();
const beat = (one) => one.call("attempt/heartbeat", {});
setInterval(() => beating.forEach((one) => beat(one).catch(() => beat(one)).catch(() => {})), 5_000).unref();

export const statusOf = async (name) => JSON.parse(await atNode(name, "status", "--json"));
/** Polls the nodes' operator ports, which costs less than a process for each look. */
export const bothCopy = () => eventually(async () => {
  for (const operator of OPERATORS) {
    const { durability, peers, log } = await (await fetch(`${operator}/status`)).json();
    assert.deepEqual([durability, peers[0].copied], ["district", log.head]);
  }
});

export async function codeOf(hall, at = Date.now()) {
  const day = inIndia(at).slice(0, 10);
  return (await ctl("hall", "sheet", "--district", "mumbai", "--day", day)).find((one) => one.hall === hall && one.centre === "Ruia College").code;
}

/** A request as the hall page makes it. */
export async function ask(node, token, address, body) {
  const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
  const response = await fetch(new URL(address, `${node}/hall/api/`), { method: body ? "POST" : "GET", headers, body: Buffer.isBuffer(body) ? body : JSON.stringify(body) });
  return { status: response.status, value: await response.json().catch(() => null) };
}

/** Plans the day, and cuts the line once both nodes have it. The paper stays sealed. Gives the two officers. */
export async function prepare(device) {
  const rows = Object.values(seats).map(({ candidate, name, seat }) => `${candidate},MUM-${candidate - 698_000},"${name}",Mumbai,${CODE},Ruia College,Hall 3,${seat}`);
  const header = "number,roll,name,district,access_code,venue,hall,seat";
  // The later exam is in Pune too, because a node checks invigilators' tokens only once it has a sitting.
  const plan = (exam, paper, opens, duration) => ["sitting", "create", "--exam", exam, "--paper", paper, "--title", "Teachers' test",
    "--opens", opens, "--closes", "+3h", "--duration", duration, "--districts", exam === "tet" ? "mumbai" : "all"];
  await ctl("district", "rename", "mumbai", "Mumbai");
  // The hall's candidates sit a second exam three days later.
  for (const exam of ["tet", "later"]) {
    await ctl("exam", "create", exam, "--title", exam.toUpperCase());
    await ctl("paper", "import", file("tet.csv", ["kind,marks,key,stem,a,b", ...[1, 2, 3].map((n) => `choice,1,A,Question ${n} of ${exam}?,x,y`)]), "--title", "Paper I");
  }
  await ctl("candidate", "import", file("halls.csv", [header, ...rows]), "--exam", "tet", "--exam", "later");
  await ctl(...plan("tet", "1v1", "now", "2h"));
  await ctl(...plan("tet", "1v1", "now", "5s"));
  await ctl("candidate", "import", file("short.csv", [`${header},sitting`, `700100,MUM-2100,Anil Gawade,Mumbai,${CODE},Ruia College,Hall 4,A1,${SHORT}`]), "--exam", "tet");
  const officers = await officersWithSessions(device);
  const holders = ["controller", "secretary"];
  await both("paper", "deal", "1v1", "--to", holders.join(","), "--need", 2);
  for (const holder of holders) await ctl("--token-file", path(`${holder}.token`), "paper", "fetch-share", "1v1", "--out", path("shares"));
  // Last: the feed comes in order, so a node that has this sitting has the shares' check value.
  await asOfficer(...plan("later", "2v1", "+72h", "2h"));
  await eventually(async () => {
    for (const { feed } of await Promise.all(NAMES.map(statusOf))) assert.deepEqual([feed.sittings, feed.papers, feed.blobs_missing], [3, 2, 0]);
  });
  await local("wan", "cut", "mumbai");
  return officers;
}

/** Films the QR code of a real admit card from the console, askew, for Chromium's fake camera. */
export async function filmCard(officer, { name }) {
  await officer.page.goto("/exams/tet/cards");
  await officer.fill({ "Files of access codes": path("halls.csv") });
  await officer.press("Show the cards");
  const jpeg = await officer.page.locator(":has(img.qr)", { hasText: name }).last().locator("img.qr").evaluate(async (image) => {
    const canvas = Object.assign(document.createElement("canvas"), { width: 640, height: 480 });
    const pen = Object.assign(canvas.getContext("2d"), { fillStyle: "#d8d4c8" });
    await image.decode();
    pen.fillRect(0, 0, 640, 480);
    pen.filter = "blur(1px) opacity(80%)";
    pen.rotate(0.12);
    pen.drawImage(image, 210, 60, 270, 260);
    return canvas.toDataURL("image/jpeg", 0.7).split(",")[1];
  });
  writeFileSync(path("card.mjpeg"), Buffer.from(jpeg, "base64"));
}
