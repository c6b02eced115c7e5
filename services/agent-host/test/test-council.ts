import { randomUUID } from 'node:crypto';
import { agents, briefs, councils, type RequestOf } from '@whoosh/contracts';
import { type Documents } from '@whoosh/repository-rules/plans';
import { AUTHORS } from '../src/council/domain/documents.ts';

type NewArtifact = RequestOf<typeof councils.addArtifact>;
type Vote = RequestOf<typeof councils.castVote>;
type NewAnswer = RequestOf<typeof councils.answer>;

export const FOLDER = 'docs/kickoff/7-shop';

export interface TestCouncilOptions {
  readonly role: string;
  /** What the other members have written. */
  readonly documents?: Documents;
  /** Missing: the services are of the released version, without turns, slots and planning input. */
  readonly input?: Partial<briefs.PlanningInput>;
}

/** The routes of a council with one seat. Each phase ends when this seat has answered. The id of an artifact is a function of its kind. */
export class TestCouncil {
  readonly id = randomUUID();
  readonly written: NewArtifact[] = [];
  readonly answers: NewAnswer[] = [];
  readonly votes: (Omit<Vote, 'council_id' | 'artifact_id'> & { kind: string | undefined })[] = [];
  readonly failures: string[] = [];
  /** Each request for a slot or its release. */
  readonly slots: boolean[] = [];
  isTurn = true;
  hasFreeSlot = true;
  readonly input: briefs.PlanningInput | undefined;
  readonly #role: string;
  readonly #documents: Record<string, string | undefined>;
  #agentId: string | null = null;
  #phase: councils.RoundView['phase'] = 'propose';

  constructor({ role, documents, input }: TestCouncilOptions) {
    this.#role = role;
    this.#documents = { ...documents };
    this.input =
      input &&
      briefs.PlanningInput.parse({
        attempt: 1,
        plan_number: 1,
        brief: { title: 'Design Brief: shop', body: '## Goals\n- Sell tea\n' },
        folder: FOLDER,
        branch: 'main',
        points: [],
        question: null,
        may_ask: false,
        steps: [],
        ...input,
      });
  }

  get isEnded(): boolean {
    return this.votes.length >= this.#kinds.length && this.answers.length > 1;
  }

  /** @param route without the address of the API, such as `GET /councils/…` */
  answer(route: string, body: unknown): object | undefined {
    const request = { ...(body as object), council_id: this.id };
    const kind = councils.ARTIFACT_KINDS.find((one) => route.endsWith(`/artifacts/${idOf(one)}`));
    if (kind !== undefined) return { content: this.#documents[kind] };
    switch (route.split(`/councils/${this.id}`).join('')) {
      case 'GET ':
        return this.#view();
      case 'POST /claims':
        this.#agentId = councils.claimRole.request.parse(request).agent_id;
        return this.#view();
      case 'GET /answers':
        return { items: this.answers.map((one) => ({ ...one, role: this.#role, agent_id: this.#agentId })) };
      case 'POST /answers':
        return this.#addAnswer(councils.answer.request.parse(request));
      case 'POST /artifacts': {
        const given = councils.addArtifact.request.parse(request);
        this.written.push(given);
        this.#documents[given.kind] = given.content;
        return { id: idOf(given.kind), version: 1 };
      }
      case 'POST /failures':
        this.failures.push(councils.reportFailure.request.parse(request).reason);
        return this.#view();
      case 'POST /votes': {
        const { artifact_id: id, council_id: _id, ...vote } = councils.castVote.request.parse(request);
        if (this.input === undefined && this.#phase !== 'vote') throw new Error('a vote before its phase');
        this.votes.push({ kind: this.#kinds.find((one) => idOf(one) === id), ...vote });
        return {};
      }
      default:
        return this.#answerOfOthers(route, body as object);
    }
  }

  #answerOfOthers(route: string, body: object): object | undefined {
    const { input } = this;
    if (input === undefined) return undefined;
    if (route.endsWith('/planning-input')) return input;
    if (route.endsWith('/slot')) {
      const { wanted } = agents.requestSlot.request.parse({ ...body, agent_id: this.#agentId });
      this.slots.push(wanted);
      return { granted: wanted && this.hasFreeSlot };
    }
    if (!route.endsWith('/question')) return undefined;
    const { text, proposal } = briefs.askQuestion.request.parse({ ...body, id: this.id });
    input.may_ask = false;
    input.question = { text, proposal, state: 'open', answer_by: new Date().toISOString(), answer: null };
    return input.question;
  }

  #addAnswer(given: NewAnswer): object {
    if (this.input === undefined && given.has_objection !== undefined) throw new Error('an unknown field');
    this.answers.push(given);
    if (this.input?.question?.state !== 'open')
      this.#phase = given.phase === 'propose' ? 'critique' : given.phase === 'critique' ? 'revise' : 'vote';
    return this.#view();
  }

  get #kinds(): councils.ArtifactView['kind'][] {
    return councils.ARTIFACT_KINDS.filter((kind) => this.#documents[kind] !== undefined);
  }

  #view(): object {
    const seat = { role: this.#role, name: this.#role, agent_id: this.#agentId };
    const artifacts = this.#kinds.map((kind) => ({
      id: idOf(kind),
      kind,
      author_role: [...AUTHORS].find(([, kinds]) => kinds.includes(kind))?.[0],
      version: 1,
      ratified: false,
      votes_yes: this.votes.filter((vote) => vote.kind === kind).length,
      votes_no: 0,
    }));
    const isEnded = this.isEnded || this.failures.length > 0;
    return {
      id: this.id,
      task_id: this.id,
      attempt: 1,
      project_name: 'dev/shop',
      status: isEnded ? 'completed' : this.#agentId === null ? 'forming' : 'active',
      round: this.#agentId === null ? null : { number: 1, phase: this.#phase },
      core_agents: [{ ...seat, status: this.#agentId === null ? 'open' : 'claimed' }],
      optional_agents: [],
      artifacts,
      ...(this.input && { plan_number: this.input.plan_number, turn: this.isTurn ? [this.#role] : [] }),
    };
  }
}

function idOf(kind: councils.ArtifactView['kind']): string {
  return `00000000-0000-4000-8000-00000000000${councils.ARTIFACT_KINDS.indexOf(kind)}`;
}
