import type { teams } from '@whoosh/contracts';
import { useState } from 'preact/hooks';
import { percent, plain, profileName } from '../../live/format.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useResource } from '../../live/use-resource.ts';
import { type Team } from '../../live/views.ts';
import { ErrorAlert } from '../../parts/bits.tsx';

type Decision = teams.CompositionDecision;

const CANDIDATES_SHOWN = 8;

/** Explains on request why a team has these roles and these agents. */
export function TeamDecision({ live, teamId }: { live: LiveData; teamId: string }) {
  const [isOpen, setOpen] = useState(false);
  const path = isOpen ? `/api/v1/teams/${teamId}` : undefined;
  const { data: decision, error } = useResource<Decision>(live, path && `${path}/decision`);
  const team = useResource<Team>(live, path).data;
  return (
    <details class="decision" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>Why this agent?</summary>
      <ErrorAlert error={error} />
      {decision ? (
        <Explanation decision={decision} review={team?.review} />
      ) : (
        !error && <p class="hint">Loading …</p>
      )}
    </details>
  );
}

function rolesText({ members }: Decision['team'], review: Team['review']): string {
  const has = (wanted: string) => members.some(({ role }) => role === wanted);
  if (!has('executor')) return 'A reviewer reads the pull request.';
  if (has('reviewer')) return 'An executor does the work, and a reviewer checks it.';
  return `An executor does the work.${review?.state === 'none' ? ` It has no reviewer, because ${review.reason}.` : ''}`;
}

function Explanation({ decision, review }: { decision: Decision; review: Team['review'] }) {
  const { analysis, candidates, threshold, team } = decision;
  const { classification: kind, skills } = analysis;
  return (
    <dl>
      <div>
        <dt>Kind of task</dt>
        <dd>
          {plain(kind.task_type)}
          {kind.evidence.length > 0 && `, because of ${kind.evidence.join(', ')}`}
        </dd>
      </div>
      <div>
        <dt>Roles</dt>
        <dd>
          {rolesText(team, review)}
          {kind.risk_level && ` Risk: ${[kind.risk_level, ...kind.risk_reasons].join(', ')}.`}
          {kind.complexity !== null && ` Difficulty: ${percent(kind.complexity)}.`}
        </dd>
      </div>
      <div>
        <dt>Skills</dt>
        <dd>
          {skills.length === 0
            ? 'The issue asks for no special skill.'
            : skills.map(({ skill, found_in: found }) => `${skill}, because of ${found}`).join('; ')}
        </dd>
      </div>
      <div>
        <dt>Candidates</dt>
        <dd>
          {candidates.length === 0 && 'No coding agent is configured.'}
          <ul>
            {candidates
              .toSorted((a, b) => Number(b.chosen) - Number(a.chosen) || b.score - a.score)
              .slice(0, CANDIDATES_SHOWN)
              .map(({ agent_id: id, role, score, chosen, qualified, reasons }) => (
                <li key={`${id} ${role}`}>
                  <b>{profileName(id)}</b> as {role}: {percent(score)}
                  {chosen ? ', chosen' : qualified ? '' : `, below the limit of ${percent(threshold)}`}
                  {reasons.length > 0 && <small> {reasons.join(' · ')}</small>}
                </li>
              ))}
          </ul>
        </dd>
      </div>
    </dl>
  );
}
