const PATHS = {
  inbox:
    'M2 9l1.7-5.3A1 1 0 0 1 4.7 3h6.6a1 1 0 0 1 1 .7L14 9v3a1 1 0 0 1-1 1H3a1 1 0 0 1-1-1zM2 9h3.5l1 1.5h3l1-1.5H14',
  projects: 'M1.5 6.25h3.5v3.5H1.5zM11 2h3.5v3.5H11zM11 10.5h3.5V14H11zM5 8h3M11 3.75H8v8.5h3',
  tasks: 'M2 4l1.2 1.2L5.5 3M2 11l1.2 1.2L5.5 10M8 4.25h6M8 11.25h6',
  insights: 'M2 2.5v11h12M4.75 10l2.75-3.5 2.25 2L13.5 4',
  system:
    'M2 4.5h6M11.5 4.5H14M2 11.5h2.5M8 11.5h6M8 4.5a1.75 1.75 0 1 0 3.5 0 1.75 1.75 0 1 0-3.5 0M4.5 11.5a1.75 1.75 0 1 0 3.5 0 1.75 1.75 0 1 0-3.5 0',
  plus: 'M8 3v10M3 8h10',
  theme: 'M2 8a6 6 0 1 0 12 0A6 6 0 1 0 2 8M8 2v12M8 5.5l3-2.5M8 9l5.5-4M8 12.5l6-4.5',
  check: 'M3 8.5l3.2 3.2L13 4.5',
  cross: 'M4 4l8 8M12 4l-8 8',
  dash: 'M4 8h8',
  alert: 'M8 2l6.5 11.5h-13zM8 6.5v3M8 11.5v.1',
  question: 'M2.5 3h11v8H7.5l-3 2.5V11h-2zM5.5 6h5M5.5 8.25h3',
  clock: 'M2 8a6 6 0 1 0 12 0A6 6 0 1 0 2 8M8 4.75V8l2.25 1.5',
  pull: 'M2.5 3.5a1.5 1.5 0 1 0 3 0 1.5 1.5 0 1 0-3 0M2.5 12.5a1.5 1.5 0 1 0 3 0 1.5 1.5 0 1 0-3 0M10.5 12.5a1.5 1.5 0 1 0 3 0 1.5 1.5 0 1 0-3 0M4 5v6M12 11V5.5a2 2 0 0 0-2-2H8',
  external: 'M5 11l6-6M6 5h5v5',
} as const;

export type IconName = keyof typeof PATHS;

/** Decoration only: a text beside it must say the same. */
export function Icon({ name }: { name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
