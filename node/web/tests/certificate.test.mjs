import assert from "node:assert/strict";
import { test } from "node:test";
import { nodesToAccept } from "../js/district/certificate.js";
import { Connection, FAILING_MS } from "../js/district/connection.js";

const [ADDRESS, NAME] = ["https://192.168.1.20:8443", "https://1.pune.example"];

function offered({ after = FAILING_MS, isBlocked = true, nodes = [ADDRESS, NAME], ...browser }) {
  const connection = new Connection();
  connection.failed(-2, { isBlocked: true });
  connection.answered(-1);
  connection.failed(0, { isBlocked });
  connection.failed(1);
  return nodesToAccept({ connection, nodes }, after, { onLine: true, userAgent: "Chrome/140", ...browser });
}

test("the warning is offered once requests keep failing, but not at a trusted host name", () => {
  assert.deepEqual(offered({}), [NAME, ADDRESS]);
  assert.deepEqual(offered({ serviceWorker: { controller: {} } }), [ADDRESS]);
});

test("it is not offered where the certificate is not the cause, or no tab can open", () => {
  const cases = [{ after: FAILING_MS - 1 }, { isBlocked: false }, { onLine: false }, { nodes: ["http://localhost:8080"] },
    { userAgent: "Chrome/140 ParikshaStick/0123456789ab" }, { userAgent: "Chrome/140 SEB/3.9" }];
  for (const one of cases) assert.deepEqual(offered(one), [], JSON.stringify(one));
});
