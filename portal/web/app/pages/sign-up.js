// Joining, step by step: number, code, twelve words, name. Nothing is made before the last step.

import { PROFILE } from "../chart.js";
import { filled, h } from "../dom.js";
import { box, choice, field, form } from "../forms.js";
import { actions, faint } from "../parts.js";
import { portal } from "../portal.js";
import { CarecordError, makeWords, secretsOf, utf8 } from "../sdk.js";
import { signInMember } from "../session.js";
import { go } from "../shell.js";
import { t } from "../texts.js";
import { Mistake } from "../trouble.js";
import { ROLES } from "../words.js";

/** @import { Child } from "../dom.js" */
/** @import { Typed } from "../forms.js" */
/** @import { Portal } from "../sdk.js" */

/** The places of the words that are asked back. */
const ASKED = [2, 6, 10];

/** @param {string} [kind] */
export async function page(kind) {
  const at = await portal();
  const steps = new Steps(at, kind === "staff" || !at.network.roles.includes("patient"));
  steps.number();
  return { title: steps.isStaff ? t("Ask for an account") : t("Sign up"), content: [steps.shown] };
}

class Steps {
  shown = h("section", { class: "card" });
  /** They stay, also if another code is needed: they are on paper. @type {string[] | undefined} */
  #words;

  /** @param {Portal} portal @param {boolean} isStaff */
  constructor(portal, isStaff) {
    this.portal = portal;
    this.isStaff = isStaff;
  }

  number() {
    const phone = field(
      t("Mobile number"),
      "phone",
      { type: "tel", autocomplete: "tel" },
      t("With your country, such as +44 7700 900123."),
    );
    const send = async (/** @type {Typed} */ typed) => {
      const asked = this.portal.register(typed.text("phone"));
      this.code(
        await asked.catch((error) =>
          Promise.reject(
            error.code === "CR-POR-001" ? new Mistake(t("Begin the number with + and your country.")) : error,
          ),
        ),
      );
    };
    this.#show(1, t("Your telephone"), form([phone], t("Send me a code"), send));
  }

  /** @param {string} registration */
  code(registration) {
    const code = field(t("The six digits"), "code", { inputmode: "numeric", autocomplete: "one-time-code" });
    const outbox =
      this.portal.network.outbox &&
      faint(
        h("a", { href: "#/outbox", target: "_blank" }, t("This portal sends no messages. The code is in its outbox.")),
      );
    const check = async (/** @type {Typed} */ typed) => {
      const { reference, known } = await this.portal.verify(registration, typed.text("code").replace(/\s/g, ""));
      this.#words ??= await makeWords();
      this.words(reference, this.#words, known);
    };
    const again = h("button", { type: "button", click: () => this.number() }, t("Get another code"));
    this.#show(2, t("The code that we sent"), outbox, form([code], t("Continue"), check), h("p", {}, again));
  }

  /** @param {string} reference @param {string[]} words @param {boolean} [known] */
  words(reference, words, known) {
    this.#show(
      3,
      t("Write these twelve words on paper"),
      known &&
        h(
          "p",
          { class: "notice" },
          t("This number has an account already. If it is yours, sign in with its words instead."),
        ),
      faint(
        t(
          "They are your key. With them you sign in on any device; whoever has them is you. Nobody can send them to you again.",
        ),
      ),
      h(
        "ol",
        { class: "words", lang: "en", translate: "no" },
        words.map((word) => h("li", {}, word)),
      ),
      form([], t("I have written them down"), () => this.name(reference, words)),
    );
  }

  /** @param {string} reference @param {string[]} words */
  name(reference, words) {
    const roles = Object.entries(ROLES).filter(
      ([role]) => role !== "patient" && this.portal.network.roles.includes(role),
    );
    const fields = [
      ASKED.map((at) =>
        field(t("Word number {number}", { number: at + 1 }), `word${at}`, {
          autocapitalize: "none",
          spellcheck: "false",
        }),
      ),
      field(
        t("Your name"),
        "name",
        { autocomplete: "name", maxlength: 200, dir: "auto" },
        this.isStaff ? t("Patients and colleagues see it.") : t("Only those whom you let read see it."),
      ),
      this.isStaff ? choice(t("Your role"), "role", roles) : box(t("This is my own device: stay signed in"), "stays"),
    ];
    const finish = (/** @type {Typed} */ typed) => {
      const wrong = ASKED.find((at) => typed.text(`word${at}`).toLowerCase() !== words[at]);
      if (wrong !== undefined)
        throw new Mistake(t("Word number {number} is not the one that was shown.", { number: wrong + 1 }));
      if (!typed.text("name")) throw new Mistake(t("Say what we should call you."));
      return this.#finish(reference, words, typed);
    };
    const back = h("button", { type: "button", click: () => this.words(reference, words) }, t("Show the words again"));
    this.#show(
      4,
      t("Check your paper"),
      form(fields, t("Make my account"), finish),
      actions(back, h("button", { type: "button", click: () => this.number() }, t("Get another code"))),
    );
  }

  /** May be repeated. @param {string} reference @param {string[]} words @param {Typed} typed */
  async #finish(reference, words, typed) {
    const [secrets, name] = [await secretsOf(words), typed.text("name")];
    if (this.isStaff) {
      const { key } = await this.portal.signUp(reference, secrets, { role: typed.text("role"), name });
      return go(
        t("Read the check {check} to a registrar. Sign in once they have admitted you.", { check: key.slice(0, 8) }),
        "#/sign-in",
      );
    }
    const me = await signInMember(
      await this.portal.signUp(reference, secrets, { role: "patient" }),
      secrets,
      typed.has("stays"),
    );
    await me.remember({ name });
    const profile = utf8(JSON.stringify({ resourceType: "Patient", name: [{ text: name }] }));
    const unnamed = await me.person.records.add(profile, { card: { title: name, kind: PROFILE } }).then(
      () => false,
      (error) => error instanceof CarecordError,
    );
    return go(
      unnamed
        ? t("Your account is ready, but your name was not stored. Enter it under Account.")
        : t("Your account is ready."),
      "#/",
    );
  }

  /** @param {number} step @param {string} title @param {Child[]} content */
  #show(step, title, ...content) {
    const heading = h("h2", { tabindex: -1 }, h("small", {}, t("Step {step} of 4", { step })), title);
    filled(this.shown, heading, ...content);
    (this.shown.querySelector("input") ?? heading).focus();
  }
}
