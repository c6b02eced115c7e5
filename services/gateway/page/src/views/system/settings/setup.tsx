import { useEffect, useState } from 'preact/hooks';
import type { environments } from '@whoosh/contracts';
import { UNTRIED_PROPOSAL } from '@whoosh/contracts/plan-words';
import { type Api, messageOf } from '../../../live/api.ts';
import { useRequest } from '../../../live/use-request.ts';
import { type Repository } from '../../../live/views.ts';
import { Ago, ErrorAlert } from '../../../parts/bits.tsx';
import { Chip } from '../../../parts/chip.tsx';
import { Dialog } from '../../../parts/dialog.tsx';
import { inline } from '../../../live/markdown.ts';
import { SetupReport } from './setup-report.tsx';
import { AgentSetup } from './agent-setup.tsx';

type Run = environments.RunView;

interface Props {
  readonly api: Api;
  readonly repository: Repository;
  readonly onClose: () => void;
}

/** Runs have no events, so the page asks. */
const EVERY_MS = 3_000;

/** Shows the newest setup run of a repository, and starts another one. For admins. */
export function SetupDialog({ api, repository, onClose }: Props) {
  const path = `/api/v1/repositories/${repository.id}`;
  // Undefined until it is loaded, and null when there is none.
  const [run, setRun] = useState<Run | null>();
  const { isBusy, error: requestError, run: request } = useRequest();
  const [loadError, setLoadError] = useState('');
  const isOpen = run === undefined || run?.status === 'waiting' || run?.status === 'running';
  const runId = run?.id;
  useEffect(() => {
    if (!isOpen) return undefined;
    let timer: number | undefined;
    let isCurrent = true;
    const load = async () => {
      try {
        const found = await readRun(api, path, runId);
        if (isCurrent) setRun(found);
        setLoadError('');
      } catch (cause) {
        setLoadError(`${messageOf(cause)} The page tries again automatically.`);
      }
      if (isCurrent) timer = window.setTimeout(() => void load(), EVERY_MS);
    };
    void load();
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [api, path, runId, isOpen]);
  const start = () => request(async () => setRun(await api.post<Run>(`${path}/setup`)));
  const cancel = () => request(async () => setRun(await api.post<Run>(`${path}/setup/cancel`)));
  const error = requestError || loadError;
  return (
    <Dialog title={`Setup of ${repository.full_name}`} onClose={onClose} wide>
      <div class="setup" aria-busy={run === undefined && error === ''}>
        <p>
          WHOOSH installs the default branch as it would for a task, and runs its checks. It calls no model.
        </p>
        <button type="button" class="primary" disabled={isOpen || isBusy} onClick={() => void start()}>
          {run ? 'Run setup again' : 'Run setup'}
        </button>{' '}
        {run && isOpen && (
          <button type="button" disabled={isBusy} onClick={() => void cancel()}>
            Cancel the run
          </button>
        )}
        <ErrorAlert error={error} />
        <p>
          <span role="status">{run && <Verdict run={run} />}</span>{' '}
          {run && (
            <small>
              Requested <Ago at={run.created_at} />.
            </small>
          )}
        </p>
        <AgentSetup api={api} repositoryId={repository.id} />
        {run?.report && <SetupReport report={run.report} />}
        {run?.report && <Offer key={run.id} api={api} run={run} />}
      </div>
    </Dialog>
  );
}

/** Without an id, it reads the newest setup run. */
async function readRun(api: Api, repositoryPath: string, id: string | undefined): Promise<Run | null> {
  const newest = () => api.get<{ items: Run[] }>(`${repositoryPath}/runs?kind=setup&limit=1`);
  const wanted = id ?? (await newest()).items[0]?.id;
  return wanted === undefined ? null : api.get<Run>(`/api/v1/runs/${wanted}`);
}

function Verdict({ run }: { run: Run }) {
  return (
    <>
      <Chip state={run.status} {...(run.status === 'passed' && { tone: 'good' })} />{' '}
      {inline(verdictText(run))}
    </>
  );
}

function verdictText({ status, reason, report }: Run): string {
  if (status === 'waiting') return reason ?? 'It waits to start.';
  if (status === 'running') return 'It installs and runs the checks. You can close this window meanwhile.';
  if (status === 'failed') return reason ?? '';
  const checks = report?.checks ?? [];
  if (checks.length === 0) return 'No step has failed, but nothing was tested: the repository has no checks.';
  return checks.every((check) => check.has_no_tests)
    ? 'No step or check has failed, but no test has run.'
    : 'All steps and checks have passed.';
}

function Offer({ api, run }: { api: Api; run: Run }) {
  const [proposal, setProposal] = useState<environments.Proposal>();
  const { isBusy, error, run: request } = useRequest();
  const file = run.report?.proposed_file;
  if (!file)
    return <p class="hint">There is nothing to add to .whoosh.yaml, so no pull request is offered.</p>;
  const open = () =>
    request(async () =>
      setProposal(await api.post<environments.Proposal>(`/api/v1/runs/${run.id}/pull-request`)),
    );
  return (
    <section>
      <h3>Proposed .whoosh.yaml</h3>
      {run.report?.is_proposal_untried && <p class="reason">{UNTRIED_PROPOSAL}</p>}
      <pre class="verbatim">{file.trimEnd()}</pre>
      <button type="button" disabled={isBusy} onClick={() => void open()}>
        {isBusy ? 'Opening …' : 'Open a pull request with this file'}
      </button>
      <p role="status">
        {proposal && (
          <>
            <a href={proposal.url} target="_blank" rel="noreferrer noopener">
              Pull request #{proposal.number}
            </a>{' '}
            {proposal.is_new ? 'proposes' : 'already proposes'} this file.
            {proposal.replaced.map((number) => ` It replaces #${number}, which is now closed.`)}
          </>
        )}
      </p>
      {error && (
        <p class="refused" role="alert">
          {inline(error)}
        </p>
      )}
    </section>
  );
}
