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
    is_untrusted: z.boolean().optional().describe('A run with such code reads only public submodules'),
  }),
  reply: z.object({ repository: z.string().describe('owner/name. It differs after a rename') }),
  errors: ['not_found', 'permission_denied', 'failed_precondition'],
  description: 'A submodule that an agent may read. A refusal says what to grant',
});

export const getPushRefusal = call('monitor', 'git.get_push_refusal', {
  request: z.strictObject({ task_id: Id }),
  reply: z.object({ refusal: z.string().nullable().describe('A sentence. Null when the agent may push') }),
  errors: ['not_found', 'permission_denied', 'failed_precondition'],
  description: "Why the agent of a task may not push to the branch of a person's pull request now",
});

export const SigningKey = z.object({
  format: z.enum(['ssh', 'openpgp']),
  id: z.string().describe('The fingerprint `SHA256:…` of an SSH key, or the 16 digits of an OpenPGP key'),
});
export type SigningKey = z.infer<typeof SigningKey>;

export const getSigningKey = call('gateway', 'git.get_signing_key', {
  request: z.strictObject({}),
  reply: z.object({ key: SigningKey.nullable().describe('Null when the operator has given none') }),
  errors: [],
  description: 'Names the key with which the gateway signs the commits of agents',
});
