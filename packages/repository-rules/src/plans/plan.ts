import { type acceptance, type councils, type project } from '@whoosh/contracts';

export type DocumentKind = councils.ArtifactView['kind'];

/** The texts of the artifacts of a council, or of the files in the folder of a plan. */
export type Documents = Readonly<Partial<Record<DocumentKind, string | undefined>>>;

/** Texts are as their author wrote them, so they must be sanitized before they reach an issue. */
export interface Step {
  readonly id: string;
  readonly title: string;
  readonly description: string;
  readonly dependsOn: readonly string[];
  readonly criteria: readonly string[];
}

export interface Plan {
  /** `list`: a numbered list in Markdown, in which each step depends on the one before. */
  readonly form: 'graph' | 'list';
  readonly criteria: readonly project.Criterion[];
  readonly assumptions: readonly string[];
  readonly openQuestions: readonly string[];
  /** These two are missing when the manifest has none. */
  readonly summary?: string;
  readonly outOfScope?: readonly string[];
  readonly decisions: string;
  /** In the order of the file. */
  readonly steps: readonly Step[];
  readonly tests: readonly acceptance.AcceptanceTest[];
  /** The text of a `.whoosh.yaml` for a repository that has none. Null when the plan proposes none. */
  readonly rulesFile: string | null;
}

export interface Problem {
  /** The document whose author can solve it. */
  readonly kind: DocumentKind;
  /** A sentence in plain text. */
  readonly text: string;
}

/** What could be read of a document, and what is wrong with it. */
export interface Reading<Value> {
  readonly value: Value;
  readonly problems: readonly string[];
}
