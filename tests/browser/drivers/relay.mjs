// A line between a browser and a node that can be slowed or cut: TCP connections are passed on byte by byte, or reset and refused,
// or accepted and never answered. The browser keeps the node's own address; `mapped` tells it to dial here instead.
import net from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const PACKET_BYTES = 1_400;

/** What a line does: "pass" on, "cut" (open connections are reset, new ones refused), or "swallow" all that is sent. */
export class Relay {
  #to;
  #server;
  #ends = new Set();
  #mode = "pass";
  /** When the line is free again, towards the server and back. All connections share it. */
  #freeAt = [0, 0];
  #queues = [Promise.resolve(), Promise.resolve()];
  /** In each direction. */
  bitsPerSecond = Infinity;
  /** What has reached the server while the rate was limited. */
  bytesSent = 0;
  /** The loopback address from which new connections reach the server. */
  source = "127.0.0.1";

  constructor(to) {
    this.#to = to;
    this.port = null;
  }

  /** Listens on a port of its own on the loopback address. */
  static async before(to) {
    const relay = new Relay(to);
    await relay.#listen(0);
    return relay;
  }

  async #listen(port) {
    this.#server = net.createServer((near) => this.#accept(near));
    // A test that fails before it closes the line must end all the same.
    this.#server.unref();
    await new Promise((resolve, reject) => {
      this.#server.once("error", reject);
      this.#server.listen(port, "127.0.0.1", resolve);
    });
    this.port = this.#server.address().port;
  }

  #accept(near) {
    this.#keep(near);
    if (this.#mode === "swallow") return near.resume();
    const far = this.#keep(net.connect({ port: this.#to, host: "127.0.0.1", localAddress: this.source }));
    for (const [one, other] of [[near, far], [far, near]]) {
      one.on("data", (bytes) => this.#mode === "pass" && this.#pass(bytes, other, one === near ? 0 : 1));
      one.on("close", () => other.destroy());
    }
    return undefined;
  }

  #pass(bytes, to, direction) {
    if (this.bitsPerSecond === Infinity) return to.write(bytes);
    for (let from = 0; from < bytes.length; from += PACKET_BYTES) {
      const packet = bytes.subarray(from, from + PACKET_BYTES);
      const due = Math.max(this.#freeAt[direction], performance.now()) + (8_000 * packet.length) / this.bitsPerSecond;
      this.#freeAt[direction] = due;
      this.#queues[direction] = this.#queues[direction].then(() => sleep(Math.max(0, due - performance.now()))).then(() => {
        if (to.destroyed) return;
        if (direction === 0) this.bytesSent += packet.length;
        to.write(packet);
      });
    }
    return undefined;
  }

  #keep(socket) {
    this.#ends.add(socket);
    socket.setNoDelay(true);
    socket.on("error", () => {});
    socket.on("close", () => this.#ends.delete(socket));
    return socket;
  }

  async cut() {
    this.#mode = "cut";
    // A server that is closed refuses, as a machine does that is up and has nobody listening.
    const closed = new Promise((resolve) => this.#server.close(resolve));
    for (const end of this.#ends) end.resetAndDestroy();
    await closed;
  }

  swallow() {
    this.#mode = "swallow";
  }

  async heal() {
    // What was swallowed is lost: such a connection can only begin anew.
    for (const end of this.#ends) end.resetAndDestroy();
    if (this.#mode === "cut") await this.#listen(this.port);
    this.#mode = "pass";
  }

  async close() {
    for (const end of this.#ends) end.destroy();
    if (this.#mode !== "cut") await new Promise((resolve) => this.#server.close(resolve));
  }
}

/** The browser's arguments by which it dials relays where it means these ports of this machine. */
export function mapped(relays) {
  const rules = relays.map(([port, relay]) => `MAP localhost:${port} 127.0.0.1:${relay.port}`);
  return [`--host-resolver-rules=${rules.join(",")}`];
}
