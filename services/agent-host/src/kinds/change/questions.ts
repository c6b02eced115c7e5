/** Sees to it that the answer to a question can take effect. */
import { type work } from '@whoosh/contracts';
import { withoutAllowed } from '@whoosh/contracts/consent';
import { workRules } from '@whoosh/contracts/work-kinds';
import { pathList } from '@whoosh/stdx';
import { type RoundEvidence } from '../../evidence/round-evidence.ts';
import { PLAN_RULE } from '../../prompts/acceptance.ts';
import { followUp } from '../../prompts/follow-ups.ts';
import { type ExecutorAnswer } from '../../results/answer.ts';
import { askForConsent, type Unallowed } from '../../results/consent.ts';
import { RoundFailure } from '../../round/round.ts';
import { amendLine, Guards } from '../../rules/guards.ts';
import { isHeldBack, whyHeldBack } from '../../rules/protected-files.ts';
import { type RepositoryRules } from '../../rules/repository-rules.ts';

const WAYS_OUT = {
  protected:
    'It is protected. Make this change yourself, or let `paths` in `.whoosh.yaml` of the base branch allow it',
  plan: 'Only an amendment changes a plan or its acceptance tests. Ask `@whoosh` for one on the brief',
};
/** A word of a question that can be the path of a file. */
const PATH = /[\w./-]{1,500}(?<![.-])/g;

interface Rules {
  readonly task: work.TaskWork;
  readonly rules: RepositoryRules;
}

export class Questions {
  readonly #rules: RepositoryRules;
  readonly #evidence: RoundEvidence;
  #unallowed: Unallowed | undefined;
  #wasReturned = false;

  constructor(rules: RepositoryRules, evidence: RoundEvidence) {
    this.#rules = rules;
    this.#evidence = evidence;
  }

  /** Call it after each turn. Returns the request for a further one when the agent asks only for what no consent can give. */
  hear({ outcome, allow = [] }: ExecutorAnswer, task: work.TaskWork): string | undefined {
    this.#unallowed = undefined;
    if (outcome !== 'question' || allow.length === 0 || this.#askable(allow, task).length > 0)
      return undefined;
    // The files of a finished project have a line of their own.
    if (allow.some((path) => new Guards(task).ownerOf(path) && !isHeldBack(path, this.#rules)))
      return undefined;
    const closed = describeClosed(allow, { task, rules: this.#rules });
    if (this.#wasReturned && closed.length > 0)
      throw new RoundFailure(`The agent needs a change that it may not make. ${closed.join(' ')}`);
    if (this.#wasReturned) return undefined;
    this.#wasReturned = true;
    return followUp(
      closed.length === 0
        ? `A maintainer has allowed the change of ${pathList(allow)} already. Go on.`
        : `Nobody has got your question, because no answer opens a protected file. Do all that is possible without that change, and say in the summary exactly what a person must change.${task.project ? ` ${PLAN_RULE}` : ''}`,
    );
  }

  /** Call it before the push. Only the repair of an update waits for consent: other finished work offers the line in its pull request. */
  async examine({ outcome }: ExecutorAnswer, task: work.TaskWork): Promise<void> {
    const found = await this.#evidence.findUnallowed(task);
    if (outcome === 'question' || workRules(task).evidence.keepsUpdate) this.#unallowed ??= found;
  }

  /** The answer that people get. */
  withOffer(answer: ExecutorAnswer, task: work.TaskWork): ExecutorAnswer {
    if (answer.criteria !== undefined) return answer;
    const wanted = answer.outcome === 'question' ? (answer.allow ?? []) : [];
    const paths = [...new Set([...this.#askable(wanted, task), ...(this.#unallowed?.paths ?? [])])];
    const closed = wanted.filter((path) => this.#isClosed(path, task));
    const rest = closed.length === 0 ? '' : `\n\nThe agent wants to change ${pathList(closed)}.`;
    const whole = { ...answer, summary: answer.summary + rest, allow: undefined };
    return paths.length === 0
      ? whole
      : askForConsent(whole, { weakened: this.#unallowed?.weakened ?? [], paths });
  }

  #askable(paths: readonly string[], task: work.TaskWork): string[] {
    return withoutAllowed(paths, task.consents).filter((path) => !this.#isClosed(path, task));
  }

  #isClosed(path: string, task: work.TaskWork): boolean {
    return describeClosed([path], { task, rules: this.#rules }).length > 0;
  }
}

/** Says what a person can do about each protected path that a consent or a question names. */
export function closedPathNotices({ outcome, summary, criteria }: ExecutorAnswer, about: Rules): string[] {
  const named =
    outcome === 'question' && criteria === undefined
      ? (summary.match(PATH) ?? []).filter((word) => /[./]/.test(word))
      : [];
  return describeClosed([...(about.task.consents ?? []).flatMap(({ paths }) => paths), ...named], about);
}

function describeClosed(paths: readonly string[], { task, rules }: Rules): string[] {
  return [...new Set(paths)].flatMap((path) => {
    const finished = new Guards(task).ownerOf(path);
    const reason = whyHeldBack(path, rules, task.project !== undefined, finished);
    if (reason === 'guard')
      return finished
        ? `Only the line \`${amendLine(finished)}\` lets an agent change ${pathList([path])}.`
        : [];
    return reason ? `No comment lets an agent change ${pathList([path])}. ${WAYS_OUT[reason]}.` : [];
  });
}
