import { type proof as proofs, type reproduction, type upkeep, type work } from '@whoosh/contracts';
import { type ProofFacts, findProofCause } from './proof/domain/cause.ts';
import { type Kind } from './proof/domain/kind.ts';
import { type Findings, prove } from './proof/prove.ts';
import { type ProofOptions } from './proof/runs.ts';
import { findWeakenedReproduction } from './reproduction/kept-test.ts';
import { proveRepair } from './reproduction/prove-repair.ts';

/** Tests that are known to fail before the change. */
export interface KnownFailures {
  /** The tests of a red branch or a failed update. */
  readonly failing?: upkeep.FailingTests | undefined;
  /** The commit on which `failing` fail, when that is not the base. The repository must have it. */
  readonly update?: { readonly commit: string } | undefined;
  readonly reproduction?: reproduction.Reproduction | undefined;
}

/**
 * Makes all runs of a proof. When known failures pass with the change, they are the proof. Otherwise the tests of the change decide.
 *
 * @param results those of the checks on the head
 */
export async function runProof(
  options: ProofOptions,
  results: readonly work.CheckResult[],
  known: KnownFailures,
): Promise<Findings> {
  const found = await prove(options, results);
  const lost =
    known.reproduction && (await findWeakenedReproduction(options, known.reproduction, options.commits.head));
  const repaired = known.failing && (await proveRepair(options, known.failing, known.update?.commit));
  const written = (known.reproduction?.diff ?? '').matchAll(/^\+\+\+ "?b\/(.+?)"?\t?$/gm);
  return {
    ...(repaired ?? found),
    weakened: [...(lost ?? []), ...found.weakened],
    ...(lost?.length && { lostFiles: Array.from(written, ([, path = '']) => path) }),
  };
}

export function describeProof(
  { verdict, finding, tests, failure, weakened, notes }: Findings,
  kind: Kind,
  facts: ProofFacts & { readonly isRepair: boolean },
): proofs.Proof {
  // A repair of the base is proven by the check that fails there, whatever files it changes.
  const cause = facts.isRepair ? undefined : findProofCause({ verdict, finding }, facts);
  return {
    verdict,
    ...(finding && { finding }),
    ...(cause && { cause }),
    kind: kind.kind,
    is_kind_claimed: kind.is_kind_claimed,
    tests: [...tests],
    ...(failure !== undefined && { failure }),
    weakened: [...weakened],
    ...(notes.length > 0 && { note: notes.join(' ') }),
  };
}

/** The checks have not passed for a change whose tests they do not run, whatever they do on the base. */
export function unrunTests(proof: proofs.Proof | undefined): work.CheckResult[] {
  if (proof?.finding !== 'not_run' || proof.cause !== undefined) return [];
  const note = `Not checked. ${proof.note ?? ''}`;
  return [
    {
      name: 'the tests of the change',
      status: 'could_not_run',
      cause: 'tests_not_run',
      exit_code: null,
      output: '',
      note,
    },
  ];
}
