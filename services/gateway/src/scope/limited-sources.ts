/** The two event streams, for a reader who is limited to repositories. */
import { type Bus } from '@whoosh/bus';
import { agents } from '@whoosh/contracts';
import { type StoredFrame } from '../domain/event-ring.ts';
import { type FrameSource, type ReaderRights } from '../events/frame-source.ts';
import { eventOwner, type Owner } from './domain/event-owner.ts';
import { notFound } from './limit-request.ts';
import { limitStream } from './limit-stream.ts';
import { type RepositoryFinder } from './repository-finder.ts';

type Finder = Pick<RepositoryFinder, 'find'>;

/** All readers get the same frame, so it is parsed once. */
const owners = new WeakMap<StoredFrame, Owner | undefined>();

export function limitEvents(feed: FrameSource, reader: ReaderRights, finder: Finder): FrameSource {
  const findRepository = async (frame: StoredFrame) => {
    if (!owners.has(frame)) owners.set(frame, eventOwner(JSON.parse(frame.data)));
    const owner = owners.get(frame);
    return owner === undefined ? null : finder.find(owner);
  };
  return limitStream(feed, { ...reader, findRepository });
}

/** Throws 404 when the agent has worked for none of the reader's repositories. */
export async function limitTranscript(
  source: FrameSource,
  agentId: string,
  reader: ReaderRights,
  { bus, finder }: { readonly bus: Pick<Bus, 'call'>; readonly finder: Finder },
): Promise<FrameSource> {
  const { rights } = reader;
  if (rights.kind === 'all')
    return limitStream(source, { ...reader, findRepository: () => Promise.resolve(null) });
  const found = await bus.call(agents.listAgentRepositories, { agent_id: agentId });
  const dependsOn = found.deployed_for === null ? found.assigned_to : [found.deployed_for];
  if (!dependsOn.some((id) => rights.repositories.has(id))) throw notFound('agent');
  // A part without a seat is from an earlier release, or from the time between two assignments.
  const findRepository = async ({ seatId }: StoredFrame) =>
    seatId === undefined ? found.deployed_for : finder.find({ kind: 'seat', id: seatId });
  return limitStream(source, { ...reader, findRepository, dependsOn });
}
