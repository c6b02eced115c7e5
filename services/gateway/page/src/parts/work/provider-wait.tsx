import type { Task } from '../../live/live-data.ts';
import { waitText } from './waits-for.ts';

/** The reason quotes the provider, so it is not formatted as Markdown. */
export function ProviderWait({ wait }: { wait: NonNullable<Task['provider_wait']> }) {
  return (
    <>
      {waitText(wait)} <q class="foreign">{wait.reason}</q>
    </>
  );
}
