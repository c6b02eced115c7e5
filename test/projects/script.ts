/** What the scripted agent does in a project. The brief names the file with this script, and the agent reads it in each turn. */

export interface ScriptStep {
  readonly id: string;
  readonly depends_on?: readonly string[];
  readonly criteria: readonly string[];
  /** Runs in each turn of its executor. `$PROMPT` is the file with the prompt. JSON in the file `$ANSWER` replaces its result. */
  readonly sh: string;
}

export interface Script {
  /** The acceptance test of each criterion, as a shell command. */
  readonly criteria: Readonly<Record<string, string>>;
  readonly steps: readonly ScriptStep[];
  readonly question?: { readonly text: string; readonly proposal: string };
  /** In its critique, the qa-lead objects to the steps, and the eng-lead revises them. */
  readonly assumption?: string;
  readonly objects?: boolean;
  /** The tests after a dispute. The qa-lead declines it unless its points have the words `after`. */
  readonly corrected?: { readonly criteria: Script['criteria']; readonly after: string };
  /** The trial reports this gap while the command `unless` fails. */
  readonly gap?: { readonly unless: string; readonly sh: string };
  /** Further fields of the trial's report. */
  readonly report?: object;
  /** Runs for a task without a script of its own. */
  readonly otherwise?: string;
  /** Shell commands at the beginning of a turn, to hold the project in a stage. */
  readonly before?: { readonly council?: string; readonly trial?: string };
}

export interface Turn {
  /** `role/phase` in a council, else `executor`, `reviewer` or `trial`. */
  readonly kind: string;
  readonly title: string;
  readonly startedAt: number;
  readonly endedAt: number;
  readonly prompt: string;
}
