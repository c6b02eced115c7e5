import { useEffect, useRef } from 'preact/hooks';

/** Keyboard shortcuts by `event.key`. They are off while the person types or a dialog is open. */
export function useKeys(actions: Readonly<Record<string, (() => void) | undefined>>): void {
  const current = useRef(actions);
  current.current = actions;
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const action = current.current[event.key];
      if (!action || event.ctrlKey || event.metaKey || event.altKey || belongsToTarget(event)) return;
      event.preventDefault();
      action();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  }, []);
}

function belongsToTarget({ target, key }: KeyboardEvent): boolean {
  const fields = 'input, textarea, select, dialog';
  const selector = key === 'Enter' ? `${fields}, a, button, summary` : fields;
  return target instanceof Element && target.closest(selector) !== null;
}

/** Lets `j` and `k` move the focus through the links that match the selector. Enter then opens one. */
export function useRowKeys(selector: string): void {
  const move = (by: number) => {
    const rows = [...document.querySelectorAll<HTMLElement>(selector)];
    const at = rows.findIndex((row) => row === document.activeElement);
    rows[at < 0 ? 0 : at + by]?.focus();
  };
  useKeys({ j: () => move(1), k: () => move(-1) });
}
