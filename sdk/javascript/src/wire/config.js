// A channel's configuration, read by the field numbers of Fabric's messages.

import { Message } from "./protobuf.js";

/** The fields of a `common.ConfigGroup`. */
const [GROUPS, VALUES] = [2, 3];

/** The group of each organisation that runs peers. @param {Message} root the channel's `common.ConfigGroup` */
export const membersOf = (root) =>
  named(root, GROUPS, "Application")
    .messages(GROUPS)
    .map((entry) => entry.at(2));

/** @param {Message} group a `common.ConfigGroup` @param {string} name */
export const valueIn = (group, name) => named(group, VALUES, name).at(2);

/** @param {Message} group @param {number} field @param {string} name */
const named = (group, field, name) => (group.messages(field).find((it) => it.text(1) === name) ?? new Message()).at(2);
