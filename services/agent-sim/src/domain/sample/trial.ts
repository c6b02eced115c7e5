/** The built-in agent tries the product of its script with inputs of its own. It cannot try any other criterion. */
import { SAMPLE_CRITERIA } from './plan.ts';

const ORDERS = [
  { id: 'B7', date: '2025-01-09', state: 'paid', items: [{ name: 'Kettle', quantity: 3, cents: 1999 }] },
  { id: 'B8', date: '2025-02-14', state: 'open', items: [] },
];
export const TRIAL_FILE = { path: 'trial-orders.json', content: JSON.stringify(ORDERS) };

export interface Try {
  /** The arguments for Node. */
  readonly words: readonly string[];
  readonly exitCode: number;
  readonly output: RegExp;
}

const history = (words: string) => ['history.mjs', ...words.replace('FILE', TRIAL_FILE.path).split(' ')];

/** In the order of the criteria. */
const TRIES: readonly Try[] = [
  { words: history('list FILE'), exitCode: 0, output: /^2025-02-14 B8 open\n2025-01-09 B7 paid\n$/ },
  { words: history('list FILE --state paid'), exitCode: 0, output: /^2025-01-09 B7 paid\n$/ },
  { words: history('show FILE B7'), exitCode: 0, output: /^3 x Kettle\nTotal: 59\.97\n$/ },
  { words: history('show lost.json B7'), exitCode: 2, output: /lost\.json/ },
];

export interface TrialCriterion {
  readonly id: string;
  readonly text: string;
  readonly attempt: Try | undefined;
}

export function criteriaToTry(prompt: string): TrialCriterion[] {
  const prose = prompt.replaceAll(/<(\w+-[0-9a-f]+)>\n[\s\S]*?\n<\/\1>/g, '');
  const [, section = ''] = /^# Criteria\n\n((?:.+\n?)*)/m.exec(prose) ?? [];
  return [...section.matchAll(/^- ([\w.-]+): (.*)$/gm)].map(([, id = '', text = '']) => ({
    id,
    text,
    attempt: TRIES[SAMPLE_CRITERIA.findIndex((known) => known === text)],
  }));
}

export interface Tried extends TrialCriterion {
  /** Undefined when the command was not run. */
  readonly result: { readonly exitCode: number | null; readonly output: string } | undefined;
}

const OUTPUT_CHARACTERS_MAX = 500;

export function trialReport(tried: readonly Tried[]): object {
  const criteria = tried.map(({ id: criterion, attempt, result }) => {
    if (attempt === undefined || result === undefined)
      return { criterion, verdict: 'not_tried', evidence: 'The built-in agent cannot try this.' };
    const isMet = result.exitCode === attempt.exitCode && attempt.output.test(result.output);
    const printed = JSON.stringify(result.output.trim().slice(0, OUTPUT_CHARACTERS_MAX));
    const evidence = `\`node ${attempt.words.join(' ')}\` printed ${printed} and ended with exit code ${result.exitCode}.`;
    return { criterion, verdict: isMet ? 'met' : 'not_met', evidence };
  });
  const gaps = criteria
    .filter(({ verdict }) => verdict === 'not_met')
    .map(({ criterion, evidence }) => ({
      title: `Meet the criterion ${criterion}`,
      description: `The brief says: ${tried.find(({ id }) => id === criterion)?.text} ${evidence}`,
      criteria: [criterion],
    }));
  const count = criteria.filter(({ verdict }) => verdict !== 'not_tried').length;
  const commands = tried.flatMap(({ attempt }) => (attempt ? `node ${attempt.words.join(' ')}` : []));
  const demo =
    commands.length === 0 ? [] : [`echo '${TRIAL_FILE.content}' > ${TRIAL_FILE.path}`, ...commands];
  return {
    summary: `The built-in agent ran ${count} commands of its script.`,
    criteria,
    gaps,
    start: demo.slice(0, 2),
    demo,
  };
}
