import { type HandlerOf } from '@whoosh/bus';
import { CallError, type slurp } from '@whoosh/contracts';
import { type Parts } from '../parts.ts';
import * as slurpStore from '../store/slurp.ts';
import { checkAccess } from './document-access.ts';

/** One version of a document, by its UCXL address. */
export function getDocument({ db, bus }: Parts): HandlerOf<typeof slurp.getArtifact> {
  return async ({ ucxl_address: address, version }, ctx) => {
    await checkAccess(bus, ctx.principal, address);
    const document = await slurpStore.find(db, address, version);
    if (document !== undefined) return document;
    const what = version === undefined ? 'document' : `version ${version}`;
    throw new CallError('not_found', `There is no ${what} at ${address}.`);
  };
}
