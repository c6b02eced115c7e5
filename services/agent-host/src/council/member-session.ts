import { councils } from '@whoosh/contracts';
import { type Documents } from '@whoosh/repository-rules/plans';
import { councilPrompt, type CouncilPrompt } from './domain/prompts.ts';
import { type Workplace } from './workplace.ts';

/** What a turn needs from its checkout and its coding agent. */
export type MemberWorkplace = Pick<Workplace, keyof Workplace>;

/** The session of a member's coding agent. No process runs between two turns, so the agent loads the session again, if it can. */
export class MemberSession {
  #id: string | undefined;
  #sections = new Set<string>();
  #documents: Documents = {};

  /** Gives the first prompt of a turn, and returns the agent's message. */
  async begin(workplace: MemberWorkplace, prompt: CouncilPrompt, documents: Documents): Promise<string> {
    const isResumed = await workplace.start(this.#id);
    const changed = councils.ARTIFACT_KINDS.filter((kind) => documents[kind] !== this.#documents[kind]);
    const told = isResumed ? { sections: this.#sections, changed } : undefined;
    const sections = councilPrompt({ ...prompt, preparation: workplace.preparation }, told);
    this.#sections = new Set([...(isResumed ? this.#sections : []), ...sections]);
    return await workplace.prompt(sections.join('\n\n'));
  }

  /** @param documents as the agent has left them */
  end(workplace: MemberWorkplace, documents: Documents): void {
    this.#id = workplace.sessionId;
    this.#documents = documents;
  }
}
