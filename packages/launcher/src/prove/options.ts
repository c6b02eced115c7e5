import { CliError, EXIT } from '@whoosh/cli/error';
import { type CheckoutOptions } from '@whoosh/verifier';

/** The reports of all changes stay in memory. */
const CHANGES_MAX = 1_000;
const KINDS = new Map<string, CheckoutOptions['statedKind']>([
  ['fix', 'fix'],
  ['feature', 'feature'],
  ['refactoring', 'refactoring'],
  ['other', 'other'],
  ['behaviour', 'other'],
  ['behavior', 'other'],
  ['removal', 'other'],
]);
const KINDS_OF_FILES = new Set(['dependencies', 'configuration', 'tooling', 'documentation', 'tests']);

export interface Options {
  readonly args: readonly string[];
  readonly base?: string;
  readonly inJob?: boolean;
  readonly json?: boolean;
  readonly kind?: string;
  readonly last?: string;
  readonly logins?: boolean;
  readonly markdown?: boolean;
  readonly plan?: boolean;
  readonly sandbox?: boolean;
  readonly secrets?: string;
  readonly strict?: boolean;
  readonly untested?: boolean;
}

export function checkOptions(options: Options): void {
  const problem = findProblem(options);
  if (problem !== undefined) throw new CliError(EXIT.usage, problem);
}

export function proofOptions({
  kind = '',
  strict,
  untested,
}: Options): Pick<CheckoutOptions, 'statedKind' | 'isStrict' | 'untested'> {
  return { statedKind: KINDS.get(kind), isStrict: strict, untested };
}

function findProblem(options: Options): string | undefined {
  const { json, markdown, plan, kind, last } = options;
  if (json && markdown) return 'Choose either --json or --markdown.';
  if (options.inJob && options.sandbox)
    return 'The sandbox hides the servers of the job, so choose either --in-job or --sandbox.';
  if (plan && options.inJob) return '--plan runs nothing, so leave out --in-job.';
  if (plan && (json || markdown)) return '--plan prints YAML, so leave out --json and --markdown.';
  if (kind !== undefined && !KINDS.has(kind))
    return KINDS_OF_FILES.has(kind)
      ? `Only its files make a change one of ${kind}, so leave out --kind.`
      : `--kind must be fix, feature, refactoring or other, and not "${kind}".`;
  if (last === undefined) return undefined;
  if (!/^[1-9]\d*$/.test(last) || Number(last) > CHANGES_MAX)
    return `--last needs a number from 1 to ${CHANGES_MAX}, and not "${last}". Example: whoosh prove --last 20 main`;
  if (options.untested && !json) return 'With --last, only --json shows the result of --untested.';
  const single = (['base', 'kind', 'plan'] as const).find((name) => options[name] !== undefined);
  return single && `--${single} is for a single change, so it does not work with --last.`;
}
