// The size of a check's run, and whether it judges speed. The test runner sets both (docs/internals/testing.md).

const SCALE = Number(process.env.SCALE || 1);

export const IS_FULL_SIZE = SCALE === 1;
export const JUDGES_SPEED = (process.env.TIER ?? "measure") === "measure";

/** `full` times the scale, at least `least`. */
export const scaled = (full, least) => Math.max(least, Math.round(full * SCALE));
