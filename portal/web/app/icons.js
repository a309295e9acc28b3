// Line icons on a grid of 24 by 24. An icon always stands beside a text, so screen readers skip it.

import { svg } from "./dom.js";

/** @param {number} x @param {number} y @param {number} r */
const circle = (x, y, r) => `M${x - r} ${y}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;

const PATHS = {
  alert: "M12 3.5 2.5 20h19zM12 10v4M12 17v.1",
  badge: `${circle(12, 9, 6)}M8.5 14 7 21l5-2 5 2-1.5-7`,
  bell: "M4 17h16l-2-3v-4a6 6 0 0 0-12 0v4zM10 20.5h4",
  bill: "M5 3h14v18l-3.5-2-3.5 2-3.5-2L5 21zM9 8h6M9 12h6",
  blocks: "M12 3l8 4.5v9L12 21l-8-4.5v-9zM4 7.5l8 4.5 8-4.5M12 12v9",
  calendar: "M4 5h16v15H4zM4 10h16M8 3v4M16 3v4",
  card: `M3 5h18v14H3z${circle(9, 10.5, 1.5)}M6.5 15.5h5M15 10h3M15 14h3`,
  check: `${circle(12, 12, 9)}M8 12.5l3 3 5-6`,
  clipboard: "M9 5H5v16h14V5h-4M9 3h6v4H9zM12 11v6M9 14h6",
  clock: `${circle(12, 12, 9)}M12 7v5l3 2`,
  device: "M7 3h10v18H7zM11 18h2",
  download: "M12 4v11M7 11l5 5 5-5M4 20h16",
  edit: "M4 20l1-5L16 4l4 4L9 19zM14 6l4 4",
  eye: `M2 12c5-9 15-9 20 0-5 9-15 9-20 0${circle(12, 12, 2.5)}`,
  file: "M5 3h9l5 5v13H5zM14 3v5h5M9 13h6M9 17h6",
  flask: "M8 3h8M10 3v6L4.5 20.5h15L14 9V3M7.5 15h9",
  heart: "M12 20C1 13 2 5 7.5 5c2 0 3.5 1 4.5 3 1-2 2.5-3 4.5-3C22 5 23 13 12 20z",
  hidden: "M2 12c5-9 15-9 20 0-5 9-15 9-20 0M4 3l16 18",
  home: "M4 10l8-7 8 7v10h-5v-6H9v6H4z",
  inbox: "M3 13l3-8h12l3 8v6H3zM3 13h5l1.5 2.5h5L16 13h5",
  info: `${circle(12, 12, 9)}M12 11v5M12 8v.1`,
  key: `${circle(7, 12, 4)}M11 12h10v4M17 12v3`,
  link: "M10 7H7a5 5 0 0 0 0 10h3M14 7h3a5 5 0 0 1 0 10h-3M8 12h8",
  lock: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4",
  menu: "M4 7h16M4 12h16M4 17h16",
  message: "M4 4h16v12H9l-5 4zM8 8.5h8M8 12h5",
  people: `${circle(9, 8, 3.5)}M2.5 20c0-7 13-7 13 0M16 5c3.5 1 3.5 5 0 6M18 15c2 .5 3.5 2 3.5 5`,
  pill: "M5 12.5 12.5 5a4.6 4.6 0 0 1 6.5 6.5L11.5 19A4.6 4.6 0 0 1 5 12.5M9 9l6 6",
  place: `M12 21C1 11 6 3 12 3s11 8 0 18z${circle(12, 9.5, 2)}`,
  pulse: "M2 12h5l2.5-7 5 14 2.5-7h5",
  qr: "M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h3v3M20 14v6h-6v-2",
  search: `${circle(10.5, 10.5, 6.5)}M15.5 15.5 21 21`,
  server: "M4 4h16v6H4zM4 14h16v6H4zM7 7h1M7 17h1",
  shield: "M12 3l8 3c0 8-2 12-8 15-6-3-8-7-8-15zM9 11.5l2 2 4-4",
  study: "M4 4v16h16M9 16v-4M13.5 16V7M18 16v-6",
  syringe: "M3 21l4-4M5 15l9-9 4 4-9 9zM16 8l3-3M17 3l4 4M10 10l2 2",
  user: `${circle(12, 8, 4)}M4.5 21c0-8 15-8 15 0`,
  video: "M3 6h13v12H3zM16 10l5-2v8l-5-2",
  wallet: "M3 7h18v13H3zM3 7l14-3v3M16 13.5h1",
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {IconName} name */
export const icon = (name) =>
  svg("svg", { class: "icon", viewBox: "0 0 24 24", "aria-hidden": "true" }, svg("path", { d: PATHS[name] }));
