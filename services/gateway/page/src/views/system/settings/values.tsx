import { useState } from 'preact/hooks';
import type { settings } from '@whoosh/contracts';
import { authorName } from '@whoosh/contracts/words';
import type { LiveData } from '../../../live/live-data.ts';
import { useRequest } from '../../../live/use-request.ts';
import { useResource } from '../../../live/use-resource.ts';
import { Ago, ErrorAlert, Unloaded } from '../../../parts/bits.tsx';

const PATH = '/api/v1/settings';
const NAMES: Readonly<Record<string, string>> = {
  WHOOSH_BUDGET_TASK: 'A task',
  WHOOSH_BUDGET_PROJECT: 'A project',
  WHOOSH_BUDGET_REPOSITORY: 'A repository in a month',
  WHOOSH_BUDGET_UPKEEP: 'Upkeep in a month',
  WHOOSH_BUDGET_DAY: 'A day',
  WHOOSH_BUDGET_TOTAL: 'A month',
  WHOOSH_AGENT: 'Default agent',
  WHOOSH_AGENT_MODEL: 'Its model',
  WHOOSH_ANTHROPIC_API_KEY: 'Anthropic',
  WHOOSH_OPENAI_API_KEY: 'OpenAI',
  WHOOSH_GOOGLE_API_KEY: 'Google',
};
const GROUPS = [
  { title: 'Budgets', hint: 'In US dollars, or off for no limit.', pattern: /_BUDGET_/ },
  { title: 'Agent', hint: 'Agents that work now keep theirs until their round ends.', pattern: /_AGENT/ },
  {
    title: 'Keys of model providers',
    hint: 'WHOOSH stores them encrypted, and never shows them.',
    pattern: /_KEY$/,
  },
];

/** What an administrator changes while WHOOSH runs. */
export function ValuesView({ live }: { live: LiveData }) {
  const [version, setVersion] = useState(0);
  const { data, error } = useResource<settings.Settings>(live, PATH, version);
  if (data === undefined) return <Unloaded what="settings" error={error} />;
  return (
    <div class="values">
      {GROUPS.map(({ title, hint, pattern }) => (
        <section key={title} class="card">
          <h3>{title}</h3>
          <p class="hint">{hint}</p>
          {data.items
            .filter(({ name }) => pattern.test(name))
            .map((item) => (
              <ValueForm
                key={item.name}
                live={live}
                item={item}
                onChange={() => setVersion((count) => count + 1)}
              />
            ))}
        </section>
      ))}
      <section class="card">
        <h3>Changes</h3>
        {data.changes.length === 0 && <p class="hint">Nobody has changed a setting yet.</p>}
        {data.changes.map(({ name, value, is_reset: isReset, by, at }) => (
          <p key={`${name} ${at}`}>
            {authorName(by)} has {isReset ? 'reset' : 'set'} <code>{name}</code>
            {value !== null && ` to ${value}`}, <Ago at={at} />.
          </p>
        ))}
      </section>
    </div>
  );
}

function ValueForm({
  live,
  item,
  onChange,
}: {
  live: LiveData;
  item: settings.SettingView;
  onChange: () => void;
}) {
  const { name, value, is_secret: isSecret, source, change_problem: problem } = item;
  const [typed, setTyped] = useState<string>();
  const [done, setDone] = useState('');
  const { isBusy, error, run } = useRequest();
  const send = (request: () => Promise<settings.Changed>) =>
    run(async () => {
      setDone('');
      const { resumed } = await request();
      setTyped(undefined);
      setDone(
        resumed === null
          ? 'Saved. Stopped tasks need a retry.'
          : `Saved.${resumed > 0 ? ` Stopped tasks that go on: ${resumed}.` : ''}`,
      );
      onChange();
    });
  const submit = (event: Event) => {
    event.preventDefault();
    void send(() => live.api.put(`${PATH}/${name}`, { value: typed?.trim() }));
  };
  const label = NAMES[name] ?? name;
  return (
    <form onSubmit={submit}>
      <label for={name}>{label}</label>
      <input
        id={name}
        {...(isSecret ? { type: 'password' } : { type: 'text' })}
        autocomplete={isSecret ? 'new-password' : 'off'}
        spellcheck={false}
        readOnly={problem !== null}
        placeholder={source === 'none' ? 'not set' : 'set'}
        value={typed ?? value ?? ''}
        onInput={(event) => setTyped(event.currentTarget.value)}
      />
      {problem === null && (
        <span>
          <button type="submit" aria-label={`Save: ${label}`} disabled={isBusy || !typed?.trim()}>
            Save
          </button>{' '}
          {source === 'changed' && (
            <button
              type="button"
              aria-label={`Reset: ${label}`}
              disabled={isBusy}
              onClick={() => void send(() => live.api.delete(`${PATH}/${name}`))}
            >
              Reset
            </button>
          )}
        </span>
      )}
      <p class="hint" role="status">
        {problem ?? done}
      </p>
      <ErrorAlert error={error} />
    </form>
  );
}
