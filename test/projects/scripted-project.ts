/** A brief in its own repository, and what its maintainer does and sees. */
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { briefs, tasks } from '@whoosh/contracts';
import { bundledProgram, GiteaRefusal, until } from '@whoosh/testkit';
import { sharedAgent, UserRepository, type WhooshWithFolder } from '../main-workflow/user-repository.ts';
import { type Script, type Turn } from './script.ts';

const WAIT_MS = Number(process.env['PROJECT_WAIT_MS'] ?? 400_000);

/** For `startWhoosh`. */
export const SCRIPTED_AGENT = {
  DEV_AGENTS: '0',
  DEV_PULSES: '1',
  // A council needs several bars.
  BACKBEAT_TEMPO_BPM: '120',
  WHOOSH_AGENT_COMMAND: `'${process.execPath}' '${await bundledProgram(join(import.meta.dirname, 'scripted-agent.ts'))}' {prompt_file}`,
};

/** For `shareWhoosh`. */
export const FOR_PROJECTS = { env: sharedAgent(SCRIPTED_AGENT) };

export interface Pull {
  readonly number: number;
  readonly body: string;
  readonly merged: boolean;
  readonly merged_by: { readonly login: string } | null;
  readonly head: { readonly sha: string; readonly ref: string };
  readonly base: { readonly ref: string };
}

export class ScriptedProject {
  readonly repository: UserRepository;
  readonly #whoosh: WhooshWithFolder;
  readonly #scriptFile: string;
  /** The number of the brief's issue. */
  issue = 0;

  private constructor(whoosh: WhooshWithFolder, repository: UserRepository, name: string) {
    this.#whoosh = whoosh;
    this.repository = repository;
    this.#scriptFile = join(whoosh.directory, `${name}.json`);
  }

  static async create(whoosh: WhooshWithFolder, name: string): Promise<ScriptedProject> {
    const repository = await UserRepository.create(whoosh, name, { 'README.md': `# ${name}\n` });
    return new ScriptedProject(whoosh, await repository.watch(), name);
  }

  async open(script: Script, { hasProjectBranch = false } = {}): Promise<void> {
    await this.setScript(script);
    const labels = [tasks.BRIEF_LABEL, ...(hasProjectBranch ? [briefs.PROJECT_BRANCH_LABEL] : [])];
    const brief = { title: 'Design Brief: files', body: `The script is in \`${this.#scriptFile}\`.`, labels };
    this.issue = (await this.#whoosh.gitea.open(this.repository.fullName, brief)).number;
  }

  /** Opens a task that is no step. Returns the number of its issue. */
  async order(title: string, sh: string): Promise<number> {
    const body = `The script is in \`${this.#scriptFile}\`.\n\n\`\`\`sh\n${sh}\n\`\`\``;
    return (await this.#whoosh.gitea.open(this.repository.fullName, { title, body, labels: ['bzzz-task'] }))
      .number;
  }

  async setScript(script: Script): Promise<void> {
    await writeFile(`${this.#scriptFile}.new`, JSON.stringify(script));
    await rename(`${this.#scriptFile}.new`, this.#scriptFile);
  }

  /** A shell condition that holds after `release(name)`. */
  isReleased(name: string): string {
    return `test -e '${this.#scriptFile}.${name}'`;
  }

  /** A shell command that ends after `release(name)`. */
  hold(name: string): string {
    return `until ${this.isReleased(name)}; do sleep 0.3; done`;
  }

  release(name: string): Promise<void> {
    return writeFile(`${this.#scriptFile}.${name}`, '');
  }

  async turns(): Promise<Turn[]> {
    const lines = (await readFile(`${this.#scriptFile}.turns`, 'utf8').catch(() => '')).split('\n');
    return lines.slice(0, -1).map((line) => JSON.parse(line) as Turn);
  }

  /** Resolves with the brief once the condition holds. The gateway may restart meanwhile. */
  async when(what: string, holds: (brief: briefs.BriefView) => unknown): Promise<briefs.BriefView> {
    let last: briefs.BriefView | undefined;
    const read = async () => {
      const { items } = await this.#whoosh.rest
        .get<{ items: briefs.BriefView[] }>('/api/v1/briefs')
        .catch(() => ({ items: [] }));
      const found = items.find(({ repository }) => repository === this.repository.fullName);
      last = found ?? last;
      return found !== undefined && Boolean(await holds(found)) && found;
    };
    const describe = () => `${what}; the brief is ${JSON.stringify(last, null, 1)}`;
    return await until(read, { timeoutMs: WAIT_MS, everyMs: 500, describe });
  }

  inStage(stage: briefs.BriefView['stage']): Promise<briefs.BriefView> {
    return this.when(`the stage ${stage}`, (brief) => brief.stage === stage);
  }

  async mergePlan(): Promise<void> {
    await this.merge((await this.inStage('plan_in_review')).plan?.number ?? 0);
  }

  /** Merges each step that is ready, until the condition holds. */
  mergeStepsUntil(what: string, holds: (brief: briefs.BriefView) => unknown): Promise<briefs.BriefView> {
    return this.when(what, async (brief) => {
      for (const { pull_request: pull } of brief.steps)
        if (pull?.state === 'open') await this.merge(pull.number);
      return holds(brief);
    });
  }

  /** Gitea answers 405 while it checks for a conflict. */
  async merge(number: number): Promise<void> {
    let refusal = '';
    const isMerged = async () => {
      try {
        if (!(await this.pull(number)).merged)
          await this.repository.api('POST', `/pulls/${number}/merge`, { Do: 'merge' });
        return true;
      } catch (cause) {
        if (!(cause instanceof GiteaRefusal) || cause.status !== 405) throw cause;
        refusal = cause.message;
        return false;
      }
    };
    await until(isMerged, { timeoutMs: WAIT_MS, everyMs: 500, describe: () => `the merge: ${refusal}` });
  }

  pull(number: number): Promise<Pull> {
    return this.repository.api('GET', `/pulls/${number}`);
  }

  pulls(): Promise<Pull[]> {
    return this.repository.api('GET', '/pulls?state=all&limit=50');
  }

  async say(number: number, body: string): Promise<void> {
    await this.repository.api('POST', `/issues/${number}/comments`, { body });
  }

  /** The comments of WHOOSH, once one of them matches. */
  said(number: number, pattern: RegExp): Promise<string[]> {
    let bodies: string[] = [];
    const read = async () => {
      const comments = await this.#whoosh.gitea.comments(this.repository.fullName, number);
      bodies = comments.filter(({ user }) => user.login !== 'dev').map(({ body }) => body);
      return bodies.some((body) => pattern.test(body)) && bodies;
    };
    const describe = () => `a comment with ${pattern} on #${number}:\n${bodies.join('\n---\n')}`;
    return until(read, { timeoutMs: WAIT_MS, everyMs: 500, describe });
  }

  /** The comments and reviews of WHOOSH on all issues and pull requests, each after its number. */
  async allComments(): Promise<string[]> {
    type Written = { readonly user: { readonly login: string } | null; readonly body: string };
    const { repository } = this;
    const issues = await repository.api<{ number: number; pull_request: object | null }[]>(
      'GET',
      '/issues?state=all&limit=50',
    );
    const lists = await Array.fromAsync(issues, async ({ number, pull_request: pull }) =>
      [
        ...(await repository.api<Written[]>('GET', `/issues/${number}/comments`)),
        ...(pull ? await repository.api<Written[]>('GET', `/pulls/${number}/reviews`) : []),
      ].flatMap(({ user, body }) => (user?.login === 'dev' ? [] : `#${number}: ${body}`)),
    );
    return lists.flat();
  }

  fileOnMain(path: string): Promise<string> {
    return this.repository.sh(`git fetch -q origin main; git show FETCH_HEAD:${path}`);
  }
}

export function stepOf(brief: briefs.BriefView, id: string): briefs.StepView | undefined {
  return brief.steps.find((step) => step.id === id);
}

/** The status of each criterion, by its id. */
export function criteriaOf({ criteria }: briefs.BriefView): Record<string, string> {
  return Object.fromEntries(criteria.map(({ id, status }) => [id, status]));
}
