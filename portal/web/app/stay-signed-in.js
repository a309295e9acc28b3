// The choice between a personal device and a shared computer.

import { h } from "./dom.js";
import { t } from "./texts.js";

export const staySignedIn = (checked = false) =>
  h(
    "label",
    { class: "choice" },
    h("input", { type: "checkbox", name: "stays", checked }),
    h(
      "span",
      {},
      t("Keep me signed in on this device"),
      h(
        "small",
        {},
        t(
          "Leave this off on a shared computer. You are then signed out when you close or reload the page, or after ten minutes of inactivity.",
        ),
      ),
    ),
  );
