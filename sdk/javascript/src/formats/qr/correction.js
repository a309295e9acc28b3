// The words that let a scanner mend what it misreads: Reed-Solomon over GF(256).

const POLYNOMIAL = 0x11d;

/** The words in blocks, each with its correcting words, all dealt out in turn. @param {number[]} words @param {number} count of blocks @param {number} each correcting words */
export function protectedWords(words, count, each) {
  const [length, short] = [Math.floor(words.length / count), count - (words.length % count)];
  const start = (/** @type {number} */ block) => block * length + Math.max(0, block - short);
  const blocks = Array.from({ length: count }, (_, block) => words.slice(start(block), start(block + 1)));
  const divisor = generator(each);
  return [...inTurn(blocks), ...inTurn(blocks.map((block) => remainder(block, divisor)))];
}

/** @param {number[][]} blocks the longest last */
const inTurn = (blocks) => blocks[blocks.length - 1].flatMap((_, at) => blocks.flatMap((it) => it.slice(at, at + 1)));

/** The product of x - 2^i, highest power first. @param {number} degree */
function generator(degree) {
  let product = [1];
  for (let root = 1; product.length <= degree; root = times(root, 2))
    product = [...product, 0].map((word, at) => word ^ times(product[at - 1] ?? 0, root));
  return product;
}

/** @param {number[]} words @param {number[]} divisor */
const remainder = (words, divisor) =>
  words.reduce(
    (rest, word) => divisor.slice(1).map((factor, at) => (rest[at + 1] ?? 0) ^ times(factor, word ^ (rest[0] ?? 0))),
    /** @type {number[]} */ ([]),
  );

/** @param {number} one @param {number} other @returns {number} */
const times = (one, other) =>
  other && (other & 1 ? one : 0) ^ times((one << 1) ^ (one >> 7 ? POLYNOMIAL : 0), other >> 1);
