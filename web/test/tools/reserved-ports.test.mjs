/** The server's choice of a port where the system reserves some, as Hyper-V does. */

import assert from "node:assert/strict";
import { Server } from "node:net";
import { test } from "node:test";
import { serve } from "../../tools/server.mjs";

test("the server skips several blocks of reserved ports", async (context) => {
  const { listen } = Server.prototype;
  const { mock } = context.mock.method(Server.prototype, "listen", function (port, ...rest) {
    if (port >= 8380) return listen.call(this, 0, ...rest);
    process.nextTick(() => this.emit("error", Object.assign(new Error("reserved"), { code: "EACCES" })));
    return this;
  });
  const server = await serve({ port: 8080 });
  await server.close();
  assert.equal(mock.callCount(), 301);
});
