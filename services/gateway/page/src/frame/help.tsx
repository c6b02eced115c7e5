import { Dialog } from '../parts/dialog.tsx';

const KEYS: readonly (readonly [string, string])[] = [
  ['1 … 5', 'open Inbox, Projects, Tasks, Insights or System'],
  ['j, k', 'select the next or the previous entry of a list'],
  ['Enter', 'open the selected entry'],
  ['r', 'reply to the selected entry of the inbox'],
  ['n', 'start new work'],
  ['Esc', 'close a dialog'],
  ['t', 'change the theme: light, dark, system'],
  ['?', 'show this list'],
];

export function Help({ onClose }: { onClose: () => void }) {
  return (
    <Dialog title="Keyboard shortcuts" onClose={onClose}>
      <dl class="keys">
        {KEYS.map(([key, effect]) => (
          <div key={key}>
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{effect}</dd>
          </div>
        ))}
      </dl>
      <p class="hint">
        The <a href="docs">API documentation</a> describes all requests.
      </p>
    </Dialog>
  );
}
