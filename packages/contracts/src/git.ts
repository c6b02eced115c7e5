/** What the git relay of the gateway and the monitor ask each other. */
import * as z from 'zod';
import { Id } from './common.ts';
import { call } from './define.ts';
import { text } from './text.ts';

export const getSubmodule = call('monitor', 'git.get_submodule', {
  request: z.strictObject({
    name: text(300).min(1).describe('owner/name, as the agent asks for it'),
    repository_id: Id.describe('The repository in which the agent works'),
    task_id: Id.nullable().describe('Its starter must be allowed to read. Null: an administrator of WHOOSH'),
    branch: z
      .enum(['base', 'default'])
      .describe('Whose `.gitmodules` counts: the base branch of the task, or the default branch'),
  }),
  reply: z.object({ repository: z.string().describe('owner/name. It differs after a rename') }),
  errors: ['not_found', 'permission_denied', 'failed_precondition'],
  description: 'A submodule that an agent may read. A refusal says what to grant',
});
