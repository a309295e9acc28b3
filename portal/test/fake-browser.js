// Just enough of a browser to run the portal's modules in Node.js.

export class FakeNode {
  attributes = {};
  children = [];
  listeners = {};

  constructor(tag) {
    this.tag = tag;
  }

  setAttribute(name, value) {
    this.attributes[name] = value;
  }

  addEventListener(name, listener) {
    this.listeners[name] = listener;
  }

  replaceChildren(...children) {
    this.children = children;
  }

  append(...children) {
    this.children.push(...children);
  }

  querySelectorAll() {
    return [];
  }

  remove() {
    this.children = [];
  }
}

const browser = {
  Node: FakeNode,
  localStorage: { getItem: () => "en" },
  navigator: { language: "en-GB", languages: ["en-GB"] },
  addEventListener() {},
  document: {
    documentElement: {},
    createElement: (tag) => new FakeNode(tag),
    createElementNS: (_, tag) => new FakeNode(tag),
    querySelector: (selector) => (selector === "header" ? new FakeNode(selector) : undefined),
    addEventListener() {},
  },
};
for (const [name, value] of Object.entries(browser)) Object.defineProperty(globalThis, name, { value });
