import { anyPattern } from '../common/patterns.ts';
import { type OutputFacts } from '../ecosystem.ts';
import { collectFacts } from '../list.ts';

function sourceOfAll(fact: keyof OutputFacts): string {
  return anyPattern(collectFacts((it) => it.output?.[fact])).source;
}

/** The patterns of all ecosystems for a line of a failed install. */
export const INSTALL_OUTPUT: Required<OutputFacts> = {
  prefix: new RegExp(`^${sourceOfAll('prefix')} ?`),
  noise: new RegExp(`^${sourceOfAll('noise')}`),
  warning: new RegExp(`^${sourceOfAll('warning')}`, 'i'),
  wrongVersion: new RegExp(sourceOfAll('wrongVersion'), 'i'),
  needsLogin: new RegExp(sourceOfAll('needsLogin')),
  unknownPackage: new RegExp(sourceOfAll('unknownPackage')),
};
