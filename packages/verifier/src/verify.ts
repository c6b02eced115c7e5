import { join } from 'node:path';
import { type acceptance, type proof as proofs, type upkeep, type work } from '@whoosh/contracts';
import { createEnvironment, type EnvironmentOptions } from '@whoosh/workspace';
import { hasNoCode } from '@whoosh/workspace/domain';
import { createChecks } from './checks/checks.ts';
import {
  type BackgroundProcesses,
  type ChecksOptions,
  type CommitRun,
  type Verifier,
} from './checks/types.ts';
import { type KnownFailures, describeProof, runProof, unrunTests } from './find-proof.ts';
import { type Kind, type Purpose, kindOf } from './proof/domain/kind.ts';
import { type Commits, readChange } from './proof/read-change.ts';
import { startEarly } from './proof/start-early.ts';
import { newFailures } from './reproduction/domain/failures.ts';
import { planUntested } from './untested/domain/parts.ts';

export const NO_BACKGROUND: BackgroundProcesses = {
  countBackground: () => Promise.resolve(0),
  stopBackground: () => Promise.resolve(),
};

export type VerifierOptions = EnvironmentOptions & Pick<ChecksOptions, 'repository' | 'store' | 'slots'>;

export interface VerifyRequest extends Commits {
  /** The acceptance tests to run on the head. */
  readonly order?: acceptance.AcceptanceOrder | undefined;
  /** Whether the checks were recognised in the change, because the base has none. */
  readonly areNew?: boolean;
  /** Asks for a proof too. A purpose lets the verifier decide the kind of the change. */
  readonly proof?: ((Purpose | Kind) & KnownFailures) | undefined;
}

export interface Evidence {
  readonly checks: readonly work.CheckResult[];
  readonly proof: proofs.Proof | undefined;
  /** What a person should know beyond the results. */
  readonly notices: readonly string[];
  /** The run on the head. It is undefined when there are neither checks nor acceptance tests. */
  readonly run: CommitRun | undefined;
  /** With a proof: whether `findUntested` has anything to do. */
  readonly untested?: ReturnType<typeof planUntested>;
}

/** Opens a verifier for commits on which nobody works. It runs nothing yet. Dispose ends all of its processes. */
export function openVerifier(options: VerifierOptions): Verifier & AsyncDisposable {
  const resources = new AsyncDisposableStack();
  const environment = resources.use(createEnvironment(options));
  return {
    repository: options.repository,
    checks: resources.use(createChecks({ ...options, environment, folder: join(options.folder, 'checks') })),
    all: options.plan.checks,
    background: NO_BACKGROUND,
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

/** Runs the checks on the head, compares their failures with the base, and then proves the change. */
export async function verifyChange(verifier: Verifier, request: VerifyRequest): Promise<Evidence> {
  const { repository, checks, all, background } = verifier;
  const { order, areNew = false, proof: wanted } = request;
  const commits = { base: request.base, head: request.head };
  const meanwhile = wanted && !areNew ? startEarly({ repository, commits }) : undefined;
  const required = wanted?.failing?.check;
  const { results, notices, head, needed } = await checks.run(
    { ...commits, order, required, meanwhile },
    background,
  );
  if (wanted === undefined) return { checks: results, proof: undefined, notices, run: head };
  const change = await readChange(repository, commits, { lines: all.map(({ run }) => run), head, areNew });
  const findings = await runProof(
    { ...verifier, all: needed, commits, change, head, areNew },
    results,
    wanted,
  );
  const proof = describeProof(findings, 'kind' in wanted ? wanted : kindOf(change, wanted, []), {
    change,
    checks: all,
    outcomes: head?.outcomes,
    results,
    isFirst: hasNoCode(await repository.paths(commits.base)),
    isRepair: wanted.failing !== undefined,
  });
  return {
    checks: [...results, ...unrunTests(proof)],
    proof,
    notices,
    run: head,
    untested: planUntested(change, proof, 'title' in wanted ? wanted.title : ''),
  };
}

/** Returns the tests of the first check that the change breaks. */
export function findBrokenTests({ checks, run }: Evidence): upkeep.FailingTests | undefined {
  const broken = checks.filter(({ status }) => status === 'failed');
  const outcomes = [...(run?.outcomes ?? [])].map(([{ name }, outcome]) => [name, outcome] as const);
  return newFailures(
    outcomes.filter(([check]) => broken.some(({ name }) => name === check)),
    broken.flatMap(({ known_failures: known = [] }) => known),
  )[0];
}
