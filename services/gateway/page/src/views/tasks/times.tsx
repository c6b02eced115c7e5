import type { taskDetails } from '@whoosh/contracts';
import { timeParts } from '@whoosh/contracts/words';
import { elapsed } from './elapsed.ts';

/** Where the time of the finished rounds has gone. */
export function Times({ times }: { times: taskDetails.TaskTimes }) {
  const parts = timeParts(times);
  const longest = Math.max(1, ...parts.map(({ ms }) => ms));
  return (
    <section class="task-evidence" aria-label="Time">
      <header>
        <h2>Time</h2>
      </header>
      <table class="task-times">
        <tbody>
          {parts.map(({ name, ms }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td aria-hidden="true">
                <span style={{ inlineSize: `${(100 * ms) / longest}%` }} />
              </td>
              <td>{elapsed(Math.round(ms / 1_000) * 1_000)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
