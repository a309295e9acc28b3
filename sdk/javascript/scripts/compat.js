// Lists what a released version of this package offered and the current version lacks. Exits 1 if there is anything.
// Usage: node compat.js RELEASED_DIRECTORY CURRENT_DIRECTORY
//
// It compares entry points, exported values and types, and every member that can be reached from them through
// properties, parameters and results. It also reports a function that needs more arguments than before.
// It compares names, not types: a string that became a number is not reported.

import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import * as ast from "typescript/ast";
import * as ts from "typescript/sync";

/** @typedef {{ root: string, checker: ts.Checker, entries: Map<string, readonly ts.Symbol[]> }} Package */

const STANDARD_LIBRARY = /\/lib\.[\w.]+\.d\.ts$/;

const OPTIONS = {
  allowJs: true,
  checkJs: true,
  strict: true,
  noEmit: true,
  types: [],
  target: ts.ScriptTarget.ESNext,
  module: ts.ModuleKind.NodeNext,
};

/** The exported symbols of each entry point. @param {ts.API} compiler @param {string} directory @returns {Package} */
function load(compiler, directory) {
  const root = resolve(directory);
  /** @type {Record<string, { default: string }>} */
  const exports = JSON.parse(readFileSync(`${root}/package.json`, "utf8")).exports;
  const files = Object.entries(exports).map(([name, entry]) => [
    `carecord${name.slice(1)}`,
    resolve(root, entry.default),
  ]);
  const program = compiler.createProgram(
    files.map(([, file]) => file),
    OPTIONS,
  );
  const checker = program.getProject().checker;
  const entries = new Map();
  for (const [name, file] of files) {
    const source = program.getSourceFile(file);
    const module = source && checker.getSymbolAtLocation(source);
    if (module) entries.set(name, checker.getExportsOfModule(module));
  }
  return { root, checker, entries };
}

/** @param {ast.Node | undefined} declaration */
function isPrivate(declaration) {
  const flags = declaration && "modifierFlags" in declaration ? Number(declaration.modifierFlags) : 0;
  return (flags & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0;
}

/** Whether the package itself declares a member, and does not keep it private. @param {Package} owner @param {ts.Symbol} member */
function isOffered({ root }, member) {
  const isPublic = (/** @type {ts.NodeHandle} */ declaration) =>
    declaration.path.startsWith(`${root}/src/`) && !isPrivate(declaration.resolve());
  return !/^(#|__[#@])/.test(member.name) && member.declarations.some(isPublic);
}

/** @param {ts.Checker} checker @param {ts.Symbol} exported */
function typeOfExport(checker, exported) {
  const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  return symbol.flags & ts.SymbolFlags.Value
    ? checker.getTypeOfSymbol(symbol)
    : checker.getDeclaredTypeOfSymbol(symbol);
}

/** The type inside promises, arrays and optional values. @param {ts.Checker} checker @param {ts.Type} type @returns {ts.Type} */
function unwrapped(checker, type) {
  const present = checker.getNonNullableType(checker.getAwaitedType(type) ?? type);
  const element = checker.isArrayType(present) && present.getNumberIndexType();
  return element ? unwrapped(checker, element) : present;
}

/** @param {ts.Type} type */
const signaturesOf = (type) => [...type.getCallSignatures(), ...type.getConstructSignatures()];

/** The number of arguments that a caller must pass. @param {ts.Checker} checker @param {ts.Signature} signature */
function requiredArguments(checker, signature) {
  const isRequired = (/** @type {ts.Symbol} */ parameter) => {
    const node = parameter.valueDeclaration?.resolve();
    return node && ast.isParameterDeclaration(node) && !node.dotDotDotToken && !checker.isOptionalParameter(node);
  };
  return signature.getParameters().findLastIndex(isRequired) + 1;
}

class Comparison {
  /** @type {string[]} */
  breaks = [];
  /** Pairs of types that were compared already; types may refer to themselves. @type {Map<ts.Type, Set<ts.Type>>} */
  #compared = new Map();
  /** The functions whose results are being compared; a method may return a new type that has the same method. */
  #entered = new Set();

  /** @param {Package} released @param {Package} current */
  constructor(released, current) {
    this.released = released;
    this.current = current;
    for (const [entry, exports] of released.entries) this.#entry(entry, exports);
  }

  /** @param {string} entry @param {readonly ts.Symbol[]} exports */
  #entry(entry, exports) {
    const offered = this.current.entries.get(entry);
    if (!offered) return void this.breaks.push(`${entry}: the entry point is missing`);
    for (const old of exports) {
      const [path, now] = [`${entry}: ${old.name}`, offered.find(({ name }) => name === old.name)];
      if (now) this.#types(path, typeOfExport(this.released.checker, old), typeOfExport(this.current.checker, now));
      else this.breaks.push(`${path} is missing`);
    }
  }

  /** @param {string} path @param {ts.Type} releasedType @param {ts.Type} currentType */
  #types(path, releasedType, currentType) {
    const [before, after] = [this.released.checker, this.current.checker];
    const [old, now] = [unwrapped(before, releasedType), unwrapped(after, currentType)];
    const seen = this.#compared.get(old) ?? new Set();
    if (seen.has(now)) return;
    this.#compared.set(old, seen.add(now));
    for (const member of old.getProperties().filter((it) => isOffered(this.released, it))) {
      const same = [now, ...(now.isUnionType() ? now.getTypes() : [])]
        .map((it) => it.getProperty(member.name))
        .find(Boolean);
      if (same) this.#types(`${path}.${member.name}`, before.getTypeOfSymbol(member), after.getTypeOfSymbol(same));
      else this.breaks.push(`${path}.${member.name} is missing`);
    }
    const [[oldCall], [newCall]] = [signaturesOf(old), signaturesOf(now)];
    if (!oldCall || STANDARD_LIBRARY.test(oldCall.declaration?.path ?? "")) return;
    if (newCall) this.#signatures(path, oldCall, newCall);
    else this.breaks.push(`${path} can no longer be called`);
  }

  /** @param {string} path @param {ts.Signature} old @param {ts.Signature} now */
  #signatures(path, old, now) {
    const [before, after] = [this.released.checker, this.current.checker];
    // A function that the caller passes in may be given more arguments than before.
    const isCallback = path.includes("(argument");
    if (!isCallback && requiredArguments(after, now) > requiredArguments(before, old))
      this.breaks.push(`${path} needs more arguments than before`);
    old
      .getParameters()
      .slice(0, now.parameters.length)
      .forEach((parameter, at) => {
        const types = [before.getTypeOfSymbol(parameter), after.getTypeOfSymbol(now.getParameters()[at])];
        this.#types(`${path}(argument ${at + 1})`, types[0], types[1]);
      });
    const declaration = `${old.declaration?.path}:${old.declaration?.index}`;
    if (this.#entered.has(declaration)) return;
    this.#entered.add(declaration);
    this.#types(`${path}()`, old.getReturnType(), now.getReturnType());
    this.#entered.delete(declaration);
  }
}

using compiler = new ts.API();
const [released, current] = process.argv.slice(2).map((directory) => load(compiler, directory));
if (!released.entries.size) throw new Error(`${released.root} has no entry point to compare`);
const { breaks } = new Comparison(released, current);
for (const line of breaks) console.log(line);
process.exitCode = breaks.length ? 1 : 0;
