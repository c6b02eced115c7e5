/** The argument of `confine.ts`, as JSON. A path that does not exist is left out. */
export interface Confinement {
  /** The kernel has at least this ABI of Landlock. */
  readonly abi: number;
  readonly limitsSignals: boolean;
  readonly readable: readonly string[];
  readonly writable: readonly string[];
  readonly command: readonly [program: string, ...args: string[]];
}

/** The process that kills all others of a sandbox when the verifier closes its stream, or ends. It says when it has started and finished. */
export const REAPER = { descriptor: 3, started: 'started', finished: 'finished' } as const;
