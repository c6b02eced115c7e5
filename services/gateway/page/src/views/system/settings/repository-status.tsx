import { type Repository } from '../../../live/views.ts';
import { Ago } from '../../../parts/bits.tsx';
import { Chip } from '../../../parts/chip.tsx';
import { Prose } from '../../../parts/prose.tsx';

/** How current the tasks of a repository are. */
export function RepositoryStatus({ repository }: { repository: Repository }) {
  const { scan, sync_status: status, last_sync_at: checkedAt } = repository;
  return (
    <span class="line">
      {repository.setup_problem && ['active', 'initial_scan'].includes(status) ? (
        <Chip state="not_set_up" tone="bad" />
      ) : (
        <Chip state={status} />
      )}{' '}
      {scan === null ? (
        <>
          {checkedAt === null ? (
            'not checked yet'
          ) : (
            <>
              checked <Ago at={checkedAt} />
            </>
          )}
        </>
      ) : (
        scanText(scan)
      )}
    </span>
  );
}

function scanText({
  started_at: startedAt,
  issues_read: read,
  issues_total: total,
}: NonNullable<Repository['scan']>) {
  if (startedAt === null) return 'scan requested';
  const count = read.toLocaleString('en');
  return total === null ? `${count} issues read` : `${count} of ${total.toLocaleString('en')} issues read`;
}

/** Why a repository cannot be read or is not set up, or why Gitea has rejected its webhook. Polling alone is a normal mode. */
export function RepositoryProblems({ repository }: { repository: Repository }) {
  const { sync_error: syncError, webhook, webhook_error: webhookError, setup_problem: setup } = repository;
  return (
    <>
      {syncError && <p class="reason">{syncError}</p>}
      {setup && (
        <>
          <p class="reason">Not set up, because {setup.reason}.</p>
          <Prose
            mediaType="text/markdown"
            text={`${setup.next_step} The command \`whoosh repos setup ${repository.full_name}\` tries again, and shows the output. Under **Setup**, an agent can propose the file.`}
          />
        </>
      )}
      {webhookError && <p class="reason">Gitea rejected the webhook. {webhookError}</p>}
      {webhook !== 'installed' && <p class="hint">Polling for changes.</p>}
    </>
  );
}
