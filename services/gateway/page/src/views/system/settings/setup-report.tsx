import type { ComponentChildren } from 'preact';
import type { environments, work } from '@whoosh/contracts';
import { Chip, type Tone } from '../../../parts/chip.tsx';
import { inline } from '../../../live/markdown.ts';
import { PlanSteps } from './plan-steps.tsx';

/** What a setup run has detected and run. The output of a failure is open. */
export function SetupReport({ report }: { report: environments.RunReport }) {
  const { branch, commit, recognised, steps, checks, notices } = report;
  return (
    <>
      <p class="hint">
        <code>{branch}</code> at <code>{commit.slice(0, 10)}</code>,{' '}
        {report.has_rules_file ? 'with' : 'without'} <code>.whoosh.yaml</code>
      </p>
      <Part title="Detected" empty="Nothing.">
        {recognised.map((line) => (
          <li key={line}>{inline(line)}</li>
        ))}
      </Part>
      {report.plan && (
        <section>
          <h3>Plan</h3>
          <PlanSteps plan={report.plan} isOpen />
        </section>
      )}
      <Part title="Preparation" empty="None.">
        {steps.map((step) => (
          <Result key={step.name} result={step}>
            {step.name}
            {step.is_guessed && ' (detected)'}: <code>{step.run}</code>
          </Result>
        ))}
      </Part>
      <Part title="Checks" empty="None has run.">
        {checks.map((check) => (
          <Result key={check.name} result={check}>
            <code>{check.name}</code> {check.note ?? (check.has_no_tests && 'It has run no test.')}
          </Result>
        ))}
      </Part>
      {notices.map((notice) => (
        <p key={notice} class="reason">
          {inline(notice)}
        </p>
      ))}
    </>
  );
}

function Part({ title, empty, children }: { title: string; empty: string; children: ComponentChildren[] }) {
  return (
    <section>
      <h3>{title}</h3>
      {children.length === 0 ? <p class="hint">{empty}</p> : <ul>{children}</ul>}
    </section>
  );
}

interface ResultProps {
  readonly result: environments.RunStep | work.CheckResult;
  readonly children: ComponentChildren;
}

function Result({ result: { status, exit_code: code, output }, children }: ResultProps) {
  const tone: Tone = status === 'passed' || status === 'cached' ? 'good' : 'bad';
  return (
    <li>
      <Chip state={status} tone={tone} /> {children}
      {tone === 'bad' && code !== null && ` (exit code ${code})`}
      {output.trim() !== '' && (
        <details open={tone === 'bad'}>
          <summary>Output</summary>
          <pre class="verbatim">{output.trimEnd()}</pre>
        </details>
      )}
    </li>
  );
}
