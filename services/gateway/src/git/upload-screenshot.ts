import { type Bus } from '@whoosh/bus';
import { CallError, proof } from '@whoosh/contracts';
import { GATEWAY } from '../domain/identity.ts';
import { stateOf } from '../http/request-state.ts';
import { type GitRequest } from './git-access.ts';
import { readBody } from './read-push.ts';

/** The monitor makes up to three requests to Gitea, after those of other uploads. */
const UPLOAD_TIMEOUT_MS = 45_000;

/** Hands a screenshot to the monitor, and answers with the id of the attachment. */
export async function uploadScreenshot({ bus }: { readonly bus: Bus }, git: GitRequest): Promise<void> {
  const { request, response, taskId: id } = git;
  if (id === null || !git.showsPictures)
    throw new CallError('permission_denied', 'The result of this work shows no screenshots.');
  const content = (await readBody(request, proof.SCREENSHOT_BYTES_MAX)).toString('base64');
  const options = { principal: GATEWAY, requestId: stateOf(request).requestId, timeoutMs: UPLOAD_TIMEOUT_MS };
  const attached = await bus.call(
    proof.attachScreenshot,
    { id, name: String(request.params['name']), content },
    options,
  );
  response.type('text/plain').send(attached.id);
}
