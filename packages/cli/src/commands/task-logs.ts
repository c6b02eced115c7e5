/** `whoosh task logs` and `whoosh brief logs`: what the agents say and do. */
import type { taskDetails, transcripts } from '@whoosh/contracts';
import { type Command } from 'commander';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { withoutMarkup } from '../domain/plain-text.ts';
import { agentHeading, belongsTo, TranscriptText } from '../domain/transcript-text.ts';
import { findDetails, findTask } from '../rest/find-entity.ts';
import { type Run } from './command.ts';
import { endReader, surviveOutages } from './following.ts';

/** The pause for each request of a round. So the command uses at most half of the limit of 100 requests per minute. */
const PAUSE_MS = 1_200;
/** An agent sends the end of its transcript a moment after its result. */
const LAST_PARTS_MS = 4_000;

export interface LogOptions {
  readonly follow?: true;
  readonly all?: true;
  readonly full?: true;
}

export function addLogsCommand(group: Command, run: Run): void {
  const logs = group
    .command('logs')
    .argument('<issue>')
    .description('print what its agents say and do; with --json, one line for each entry')
    .option('-f, --follow', 'go on over further rounds and agents, until a person must act')
    .option('--all', 'also the earlier attempts')
    .option('--full', 'also prompts, thoughts, diffs and the output of all tools');
  run<LogOptions>(logs, async (context, [issue = ''], options) =>
    printLogs(context, (await findTask(context.rest, issue)).id, options),
  );
}

export async function printLogs(context: Context, taskId: string, options: LogOptions): Promise<void> {
  const { rest, terminal, isJson, nowMs } = context;
  const log = new TaskLog(context, options);
  const readEnd = endReader(context);
  const read = async () => {
    const details = await findDetails(rest, taskId);
    if (details === undefined)
      throw new CliError(
        EXIT.notFound,
        'WHOOSH has no transcripts for this task. An older WHOOSH needs an upgrade.',
      );
    const requests = 1 + (await log.printNews(details));
    return { details, requests, end: options.follow && (await readEnd(details)) };
  };
  const look = surviveOutages(context, read);
  let endedAtMs: number | undefined;
  let waitingFor = '';
  for (;;) {
    const { details, end, requests = 2 } = (await look()) ?? {};
    const now = withoutMarkup(details?.now ?? '');
    endedAtMs = end ? (endedAtMs ?? nowMs()) : undefined;
    if (!options.follow || (end && (log.isComplete || nowMs() - (endedAtMs ?? 0) >= LAST_PARTS_MS))) {
      log.finish();
      if (log.isEmpty && !end) terminal.writeError(`No agent has written anything yet. ${now}`);
      if (end?.isSuccess === false) throw new CliError(EXIT.failed, end.text);
      return end && (isJson ? terminal.writeError(end.text) : terminal.write(`\n${end.text}`));
    }
    if (!end && log.isComplete && now !== '' && now !== waitingFor)
      terminal.writeError(`  … ${(waitingFor = now)}`);
    await context.wait(requests * PAUSE_MS);
  }
}

interface AgentLog {
  agent: taskDetails.TaskAgent;
  readonly text: TranscriptText;
  lastId: string | undefined;
  isComplete: boolean;
}

/** Remembers how far each transcript is printed, so nothing is lost or repeated after a broken connection. */
class TaskLog {
  readonly #context: Context;
  readonly #options: LogOptions;
  readonly #logs = new Map<string, AgentLog>();
  #speaker: AgentLog | undefined;
  #firstAttempt: number | undefined;

  constructor(context: Context, options: LogOptions) {
    this.#context = context;
    this.#options = options;
  }

  /** Whether all known agents have ended. */
  get isComplete(): boolean {
    return [...this.#logs.values()].every(({ isComplete }) => isComplete);
  }

  get isEmpty(): boolean {
    return this.#speaker === undefined;
  }

  /** Returns the number of agents that still work. */
  async printNews({ task, agents }: taskDetails.TaskDetails): Promise<number> {
    if (agents === null)
      throw new CliError(
        EXIT.unavailable,
        'The orchestrator does not answer, so the agents of the task are unknown.',
      );
    const first = (this.#firstAttempt ??= this.#options.all ? 1 : task.attempt);
    for (const agent of agents.filter(({ attempt }) => attempt === null || attempt >= first)) {
      const key = [agent.agent_id, agent.attempt, agent.round, agent.role].join(' ');
      const text = new TranscriptText({ isFull: this.#options.full === true });
      const log = this.#logs.get(key) ?? { agent, text, lastId: undefined, isComplete: false };
      this.#logs.set(key, Object.assign(log, { agent }));
      if (log.isComplete && agent.state === 'ended') continue;
      await this.#read(log).catch((error: unknown) => {
        // Only administrators see a new agent until the orchestrator knows its repository.
        const isTooEarly =
          error instanceof CliError && error.exitCode === EXIT.notFound && agent.state !== 'ended';
        if (!isTooEarly) throw error;
      });
      log.isComplete = agent.state === 'ended';
      this.#print(log, log.text.pause(log.isComplete));
      if (agent.has_expired)
        this.#context.terminal.writeError(`The transcript of the ${agent.role} has expired.`);
    }
    return [...this.#logs.values()].filter(({ isComplete }) => !isComplete).length;
  }

  finish(): void {
    for (const log of this.#logs.values()) this.#print(log, log.text.pause(true));
  }

  async #read(log: AgentLog): Promise<void> {
    const { rest, terminal, isJson } = this.#context;
    const { agent_id, role, attempt, round } = log.agent;
    const path = `/api/v1/agents/${encodeURIComponent(agent_id)}/transcript?follow=false`;
    let isWhole = false;
    await rest.readEvents(path, log.lastId, ({ event, id, data }) => {
      isWhole = event === 'end';
      if (event !== 'transcript') return;
      log.lastId = id;
      const { entries } = JSON.parse(data) as transcripts.Transcript;
      for (const entry of entries.filter((each) => belongsTo(log.agent, each))) {
        if (!isJson) this.#print(log, log.text.add(entry));
        else {
          this.#speaker = log;
          terminal.write(JSON.stringify({ agent_id, role, attempt, round, ...entry }));
        }
      }
    });
    if (!isWhole)
      throw new CliError(EXIT.unavailable, 'The connection broke before the end of the transcript.');
  }

  #print(log: AgentLog, lines: readonly string[]): void {
    if (lines.length === 0) return;
    const heading = this.#speaker === log ? [] : [...(this.isEmpty ? [] : ['']), agentHeading(log.agent)];
    this.#speaker = log;
    for (const line of [...heading, ...lines]) this.#context.terminal.write(line);
  }
}
