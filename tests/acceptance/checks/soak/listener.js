// The JavaScript SDK's listener: node listener.js NETWORK CLERK PLAN. It prints the name of each event.

import { connect } from "../../../../sdk/javascript/src/node/insurer/index.js";

const [network, user, plan] = process.argv.slice(2);
// V8 collects garbage when it likes, and the check could not tell that from a leak.
setInterval(globalThis.gc, 5000);
const { events } = await connect({ network, user, plans: [plan] });
for await (const event of await events([])) console.log(event.name);
