// Check boxes for entries in groups. The choice is kept apart from the page, because long groups are shown in parts.

import { filled, h } from "../dom.js";
import { field } from "../forms.js";
import { faint, rows } from "../parts.js";
import { plain } from "../search.js";
import { t } from "../texts.js";

/** @import { Group, Item } from "./items.js" */

/** A shorter list needs no search field. */
const SEARCHED_MIN = 12;

export class Picker {
  /** @type {Set<Item>} */
  #chosen;
  /** Each check box on the page, with the items that it stands for. @type {Map<HTMLInputElement, Item[]>} */
  #boxes = new Map();
  #status = h("p", { role: "status" });
  #list = h("div", { class: "stack" });
  #filter = "";
  #onChange;
  #followers;

  /**
   * @param {Group[]} groups
   * @param {{ chosen?: Item[], onChange: () => void, followers?: (item: Item) => Item[] }} how `followers` are ticked with an item
   */
  constructor(groups, { chosen = [], onChange, followers = () => [] }) {
    this.groups = groups.filter((group) => group.items.length);
    this.#chosen = new Set(chosen);
    this.#onChange = onChange;
    this.#followers = followers;
    const input = (/** @type {Event} */ event) => this.#show(/** @type {HTMLInputElement} */ (event.target).value);
    // Enter must not submit the form around the list.
    const keydown = (/** @type {Event} */ event) => "key" in event && event.key === "Enter" && event.preventDefault();
    const isLong = this.groups.flatMap((group) => group.items).length >= SEARCHED_MIN;
    const search = isLong && field(t("Filter by name"), "filter", { type: "search", required: false, input, keydown });
    this.element = h("div", { class: "stack" }, search, this.#list, this.#status);
    this.#show("");
  }

  get chosen() {
    return [...this.#chosen];
  }

  /** @param {Item[]} items @param {boolean} isChosen */
  set(items, isChosen) {
    for (const item of items) {
      if (isChosen) this.#chosen.add(item);
      else this.#chosen.delete(item);
    }
    this.#refresh();
    this.#onChange();
  }

  /** Ticks items, and opens their groups. @param {Item[]} items */
  add(items) {
    this.set(items, true);
    this.#show(this.#filter);
  }

  /** @param {string} typed */
  #show(typed) {
    this.#filter = typed;
    const words = plain(typed.trim());
    const matching = this.groups
      .map((group) => ({ ...group, items: group.items.filter((item) => plain(item.label).includes(words)) }))
      .filter((group) => group.items.length);
    this.#boxes.clear();
    filled(
      this.#list,
      matching.map((group) => this.#group(group, words !== "")),
      words !== "" && !matching.length && faint(t("No entry has this name.")),
    );
    this.#refresh();
  }

  /** @param {Group} group @param {boolean} isFiltered */
  #group({ title, items, isOpen }, isFiltered) {
    const row = (/** @type {Item} */ item) =>
      h(
        "li",
        {},
        this.#box(item.label, [item], () => [item, ...this.#followers(item)]),
      );
    const all = t("Select all {count}: {topic}", { count: items.length, topic: title });
    return h(
      "details",
      { open: isOpen || isFiltered || items.some((item) => this.#chosen.has(item)) },
      h("summary", {}, `${title} (${items.length})`),
      items.length > 1 && this.#box(all, items, () => items),
      rows(items, row, ""),
    );
  }

  /** @param {string} label @param {Item[]} items @param {() => Item[]} changed */
  #box(label, items, changed) {
    const input = h("input", { type: "checkbox" });
    input.checked = items.every((item) => this.#chosen.has(item));
    input.addEventListener("change", () => this.set(changed(), input.checked));
    this.#boxes.set(input, items);
    return h("label", { class: "choice" }, input, label);
  }

  #refresh() {
    for (const [input, items] of this.#boxes) {
      input.checked = items.every((item) => this.#chosen.has(item));
      input.indeterminate = !input.checked && items.some((item) => this.#chosen.has(item));
    }
    this.#status.textContent = t("Selected: {count}", { count: this.#chosen.size });
  }
}
