// Several parts of a page ask for the same list.

/** @import { Health } from "./load.js" */

/** Each page loads its own `Health`, so an answer lasts for one page. @template T @param {(health: Health) => Promise<T>} read */
export function oncePerPage(read) {
  /** @type {WeakMap<Health, Promise<T>>} */
  const answers = new WeakMap();
  return (/** @type {Health} */ health) => {
    const answer = answers.get(health) ?? read(health);
    answers.set(health, answer);
    return answer;
  };
}
