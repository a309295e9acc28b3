// Forwards the hosts' Ethernet frames, which arrive in VXLAN, after a delay. Not every kernel can delay packets itself.

import { createSocket } from "node:dgram";

const [address, port, hosts, delayMs] = process.argv.slice(2);
/** The last bytes of the VXLAN id and of the destination's MAC address. Both are the number of a host. */
const [LINE_AT, TO_AT] = [6, 13];
const BROADCAST = 0xff;

const socket = createSocket({ type: "udp4", recvBufferSize: 4 << 20 });

/** @param {Buffer} frame */
function forward(frame) {
  for (let to = 1; to <= Number(hosts); to++)
    if (to !== frame[LINE_AT] && [to, BROADCAST].includes(frame[TO_AT]))
      socket.send(frame.with(LINE_AT, to), Number(port), address);
}

socket.on("message", (frame) => setTimeout(forward, Number(delayMs), frame)).bind(Number(port));
