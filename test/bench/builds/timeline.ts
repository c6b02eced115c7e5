import { type taskDetails, type transcripts } from '@whoosh/contracts';
import { type Rest } from '../../main-workflow/rest.ts';

/** The timeline of a task and the transcripts of its agents, with the seconds since `startedMs` of the wall clock. */
export async function describeTimeline(
  rest: Rest,
  { timeline, agents }: taskDetails.TaskDetails,
  startedMs: number,
): Promise<string> {
  const entries = timeline.map(({ at, kind, text }) => ({ at, text: `${kind}: ${text}` }));
  for (const id of new Set(agents?.map(({ agent_id }) => agent_id))) {
    const response = await rest.fetch(`/api/v1/agents/${id}/transcript?follow=false`);
    if (!response.ok) throw new Error(`The transcript of ${id} was not read: ${response.status}`);
    for (const [, data = ''] of (await response.text()).matchAll(/^data: (.*)$/gm)) {
      const part = JSON.parse(data) as Partial<transcripts.Transcript>;
      for (const { at, kind, status, title } of part.entries ?? [])
        entries.push({ at, text: `  ${[kind, status, title].filter(Boolean).join(' ')}` });
    }
  }
  return entries
    .map(({ at, text }) => ({ seconds: (Date.parse(at) - startedMs) / 1_000, text }))
    // The transcript of a reused host also has earlier tasks.
    .filter(({ seconds }) => seconds > -1)
    .sort((a, b) => a.seconds - b.seconds)
    .map(({ seconds, text }) => `${seconds.toFixed(1).padStart(7)} s ${text}`)
    .join('\n');
}
