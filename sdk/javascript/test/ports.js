// Ports for a server that a test starts later. `proto/ports` reserves them in the same way, and explains why.

import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";

const HOST = "127.0.0.1";
const FIRST_PORT = 61_000;
const LAST_PORT = 65_535;

/** A loopback address that nothing listens on, and that no other test is given. */
export async function freeAddress() {
  for (let port = FIRST_PORT; port <= LAST_PORT; port += 1) {
    const reservation = createSocket("udp4").unref();
    try {
      await once(reservation.bind(port, HOST), "listening");
      const probe = createServer().listen(port, HOST);
      await once(probe, "listening");
      await once(probe.close(), "close");
      return { host: HOST, port };
    } catch (error) {
      reservation.close();
      if (error.code !== "EADDRINUSE") throw error;
    }
  }
  throw new Error(`no port is free between ${FIRST_PORT} and ${LAST_PORT}`);
}
