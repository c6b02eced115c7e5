/** Finds the edits with which a test accepts a wrong result, although no assertion is lost. */
import { readTolerance, TEST_WORDS } from '@whoosh/ecosystems/languages';
import { detectsRunner } from '@whoosh/ecosystems/runners';
import { truncateAfter } from '@whoosh/stdx';
import { findDifferences } from '../change/align.ts';
import { type Change } from '../change/change.ts';
import { bothSides, mentions, subtract } from '../change/changed-file.ts';
import { readCodeLines } from '../change/code-lines.ts';
import { isEdited, keptTests, type TestPair } from '../change/match-tests.ts';
import { isProductCode } from '../change/product-files.ts';
import { type TestCode } from '../change/test-cases.ts';
import { affectsOthers } from '../change/test-facts.ts';
import * as tree from '../syntax/tree.ts';
import { about, type Finding } from './finding.ts';

const QUOTE_CHARACTERS_MAX = 70;

/** Finds each statement in which nothing but a tolerance has changed, and has grown. */
export function findWiderTolerances({ testFiles, pairs }: Change): Finding[] {
  return [...keptTests(pairs), ...testFiles.map(({ rest }) => rest)].filter(isEdited).flatMap((forms) => {
    const codes = bothSides(forms, (test) => stepsOf(test).map((step) => tree.print(tree.ownNodesOf(step))));
    return findDifferences(...codes).flatMap(({ removed, added }) => {
      const sizes = new Map(removed.map((code) => [readTolerance(code).rest, code]));
      return added.flatMap((code) => {
        const { rest, size } = readTolerance(code);
        const was = sizes.get(rest);
        if (was === undefined || size <= readTolerance(was).size) return [];
        const [from, to] = [was, code].map((each) => truncateAfter(each, QUOTE_CHARACTERS_MAX));
        return about(forms, 'weakened', `has a wider tolerance: \`${to}\`, was \`${from}\``);
      });
    });
  });
}

/** Code that behaves differently under a runner can show the tests what they expect, and users something else. */
export function findRunnerDetection({ product }: Change): Finding[] {
  const read = (path: string, text = '') =>
    detectsRunner(text) ? readCodeLines(path, text).filter(({ code }) => detectsRunner(code)) : [];
  return product.filter(isProductCode).flatMap((file) => {
    const [old, now] = bothSides(file, (text) => read(file.path, text));
    const [line] = now.length > old.length ? subtract(now, old, ({ code }) => code.trim()) : [];
    const text = `${file.path} now asks whether tests are running, so they may not see what it does for users.`;
    return line ? { is: 'weakened', text, path: file.path, tests: [], doubtAt: line.number } : [];
  });
}

/**
 * Whether the edits around a test do more than give the code what it now needs, such as a further field or a mock of a new dependency: they
 * change what a statement does, work on a result before it is compared, or take an error.
 *
 * @param pair the test, if it has changed itself. Otherwise the shared code of all files counts
 */
export function givesUp(pair: TestPair | undefined, { testFiles, product }: Change): boolean {
  const shared = testFiles.filter((file) => file.before !== undefined && file.shared !== 'same');
  const [old = [], now = []] = (['before', 'after'] as const).map((side) =>
    pair ? [pair[side]].filter((test) => test !== undefined) : shared.map(({ rest }) => rest[side]),
  );
  if (subtract(old.flatMap(substanceOf), now.flatMap(substanceOf)).length > 0) return true;
  // An update of a dependency can need other statements, which the old version accepts too.
  if (!product.some(isProductCode)) return false;
  const [was = [], is = []] = [old, now].map((codes) =>
    codes.flatMap(stepsOf).flatMap((step) => tree.splitAt(tree.ownNodesOf(step))),
  );
  const gained = new Set(subtract(is, was, outlineOf).map(outlineOf));
  const assertions = now.flatMap((code) => code.assertions);
  const compared = assertions.flatMap(({ subject, expected }) =>
    [subject, expected].flatMap(([node, more]) =>
      node && !more && !node.children && !tree.isLiteral(node.text) ? node.text : [],
    ),
  );
  const bends = (nodes: tree.Nodes): boolean => {
    const key = outlineOf(nodes);
    if (!gained.has(key)) return false;
    const [words, [target, value]] = [tree.flatten(nodes), tree.splitAt(nodes, /^=$/)];
    const isRewritten =
      target?.length === 1 &&
      !value?.[0]?.children &&
      tree.flatten(value ?? []).includes(key.split(' ')[0] ?? '');
    const isAssertion = assertions.some((each) => nodes.some(({ line }) => line === each.nodes[0]?.line));
    return (
      isRewritten ||
      TEST_WORDS.catches.test(key) ||
      (!isAssertion && words.some((word) => compared.includes(word)))
    );
  };
  return subtract(was, is, outlineOf).length > 0 || is.some(bends);
}

/** Whether new code in or around a test puts something else in the place of this function or constant. */
export function replaces(name: string, form: TestCode | undefined, { testFiles, pairs }: Change): boolean {
  const files = testFiles.filter((file) => !form || file.path === form.path || affectsOthers(file));
  const all = [...keptTests(pairs).filter(({ after }) => after === form), ...files.map(({ rest }) => rest)];
  const replacementIn = (step: tree.Statement) => {
    const code = tree.print(tree.ownNodesOf(step));
    // The head includes a body in brackets, such as the factory of a mock.
    const isMock =
      TEST_WORDS.replaces.test(code) && mentions(`${code} ${tree.print(tree.headOf(step))}`, name);
    return isMock || /^(?:\S+\.)?(\w+) = /.exec(code)?.[1] === name ? code : [];
  };
  const on = (side: 'before' | 'after') =>
    all.flatMap((forms) => stepsOf(forms[side])).flatMap(replacementIn);
  return subtract(on('after'), on('before')).length > 0;
}

/** Imports, documentation and the first lines of functions do nothing to a result. */
function stepsOf({ code }: TestCode): tree.Statement[] {
  return tree
    .withInner(code)
    .filter((each) => !tree.has(each, 'import', 'docstring'))
    .filter((each) => each.body.length === 0 || (each !== code && !tree.has(each, 'function', 'group')));
}

/** The code without what is inside of its brackets, where a further argument or field would be. */
function outlineOf(nodes: tree.Nodes): string {
  return nodes.flatMap(({ text }) => (/^(?:await|async|[:;])$/.test(text) ? [] : text)).join(' ');
}

/** The values of a test, and what its assertions examine. */
function substanceOf({ literals, assertions }: TestCode): string[] {
  return [...literals.map(({ text }) => text), ...assertions.map(({ subject }) => outlineOf(subject))];
}
