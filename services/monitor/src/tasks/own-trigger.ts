import { type Content } from './domain/content.ts';

/** Whether a label that WHOOSH's own user has set starts work, as for the step of a merged plan. Its other labels start nothing. */
export type OwnTrigger = (repositoryId: string, content: Content, user: string) => Promise<boolean>;
