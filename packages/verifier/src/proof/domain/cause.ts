/** Decides whether the author of a change could have given it proof. If not, the lack of proof is no failure. */
import { type proof as proofs, type work } from '@whoosh/contracts';
import { isSetupProblem } from '@whoosh/contracts/check-verdicts';
import { type Check } from '@whoosh/environment-plan';
import { type Outcome } from '../../checks/domain/outcome.ts';
import { isStaticCheck } from '../../checks/domain/static-checks.ts';
import { type Change } from './change/change.ts';
import { isConfiguration, PRESENTATION } from './change/product-files.ts';

export interface ProofFacts {
  readonly change: Pick<Change, 'product'>;
  readonly checks: readonly Check[];
  readonly outcomes: ReadonlyMap<Check, Outcome> | undefined;
  readonly results: readonly work.CheckResult[];
  /** Whether the base commit has no code yet. */
  readonly isFirst: boolean;
}

/** A check that looks like a linter or a build counts too, when its output reports tests. */
export function findTestChecks(checks: readonly Check[], outcomes: ProofFacts['outcomes']): Check[] {
  return checks.filter((check) => !isStaticCheck(check) || outcomes?.get(check)?.inOutput !== undefined);
}

/**
 * Returns why no proof was possible, or undefined when it was. The causes are tried in this order: the change has nothing that a test could show,
 * no check runs tests, the base has no code to fail, and the checks that would run the tests have not run.
 */
export function findProofCause(
  {
    verdict,
    finding,
    kind = 'fix',
  }: Pick<proofs.Proof, 'verdict' | 'finding'> & Partial<Pick<proofs.Proof, 'kind'>>,
  { change: { product }, checks, outcomes, results, isFirst }: ProofFacts,
): proofs.Proof['cause'] {
  if (verdict === 'proven' || finding === 'new_code' || finding === 'flaky') return undefined;
  // An update of a dependency can need other tests, which show nothing on the base.
  if ((verdict === 'no_test' || (kind !== 'fix' && finding === undefined)) && product.length > 0) {
    const rest = product.filter(({ path }) => !PRESENTATION.test(path));
    if (rest.length === 0) return 'presentation';
    if (rest.every(({ path }) => isConfiguration(path))) return 'configuration';
  }
  const testChecks = findTestChecks(checks, outcomes);
  if (testChecks.length === 0) return 'no_test_check';
  if (isFirst) return finding === undefined ? 'first_code' : undefined;
  const isUnchecked = results.some((result) => {
    // The tests of the change can be among those that wait for CI.
    if (result.is_left_out) return finding === 'not_run';
    const check = testChecks.find(({ name }) => name === result.name);
    if (check === undefined) return result.cause === 'uncovered';
    // The tests of the change can be among the known failures.
    const isObstructed = result.status === 'failed_before' && outcomes?.get(check)?.obstacle !== undefined;
    return (
      result.cause === 'incomplete' ||
      (isObstructed && verdict === 'unknown' && finding === undefined) ||
      (result.cause === 'docker' && (verdict === 'unknown' || !result.tests?.passed)) ||
      isSetupProblem(result)
    );
  });
  return isUnchecked ? 'not_checked' : undefined;
}
