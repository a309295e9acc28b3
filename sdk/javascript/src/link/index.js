// `carecord/links`: a patient shares; whoever has the link opens.

export { openLink, readLink } from "./link.js";
export { SHARED_BYTES_MAX, shareByLink } from "./sharing.js";
