import { type ToolNeed } from '@whoosh/ecosystems';
import { type Server } from '../facts/ci/translate/servers.ts';
import { type Version } from '../facts/versions.ts';
import { type Check, type CheckedProject, type LeftOut, type StepLine } from '../plan/plan.ts';

export interface DraftCheck extends Omit<Check, 'run' | 'prepare' | 'isGuessed'> {
  readonly lines: readonly StepLine[];
  /** These lines install its project on demand. */
  readonly preparation?: readonly StepLine[];
}

export interface DraftTool extends ToolNeed, Pick<Version, 'equals'> {
  readonly isOptional?: boolean;
  readonly isOfCi?: boolean;
}

export interface Variable {
  readonly name: string;
  readonly value: string;
  /** Undefined for a variable that WHOOSH adds for its own sake. */
  readonly file: string | undefined;
}

/** The derived part of a plan. Repairs change it, and `renderPlan` adds the steps of `.whoosh.yaml`. */
export interface Draft {
  /** The first entry for a package counts, and the later ones are its candidates. */
  readonly tools: readonly DraftTool[];
  readonly install: readonly StepLine[];
  readonly installKey: readonly string[];
  readonly servers: readonly Server[];
  /** The last entry for a name counts. */
  readonly variables: readonly Variable[];
  readonly path: readonly string[];
  readonly setup: readonly StepLine[];
  readonly checks: readonly DraftCheck[];
  readonly projects: readonly CheckedProject[];
  readonly leftOut: readonly LeftOut[];
  /** Lines of Markdown about the projects and the version files. */
  readonly notes: Readonly<Record<'projects' | 'versions', readonly string[]>>;
}

/** The new checks cover what the old one has covered. */
export function replaceCheck(draft: Draft, old: DraftCheck, checks: readonly DraftCheck[]): Draft {
  const taken = new Set(draft.checks.flatMap((it) => (it === old ? [] : it.name)));
  const named = checks.map((it) => ({ ...it, name: claimName(it.name, taken) }));
  const names = named.flatMap(({ name, isLinter }) => (isLinter ? [] : name));
  return {
    ...draft,
    checks: draft.checks.flatMap((it) => (it === old ? named : it)),
    projects: draft.projects.map((it) => ({
      ...it,
      checks: it.checks.flatMap((name) => (name === old.name ? names : name)),
    })),
  };
}

/** Returns a name that no other check has, and adds it to `taken`. */
export function claimName(wanted: string, taken: Set<string>): string {
  const plain = wanted.replaceAll('`', "'");
  let name = plain;
  for (let count = 2; taken.has(name); count += 1) name = `${plain} #${count}`;
  taken.add(name);
  return name;
}

export function distinct<Item>(items: readonly Item[]): Item[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
}
