/** A browser opens at most six connections to a server with HTTP/1.1, for all its tabs. The others stay free for requests. */
export const STREAMS_MAX = 4;

export interface Candidate {
  readonly kind: 'changes' | 'transcript';
  /** Whether a visible tab reads it. */
  readonly isWatched: boolean;
}

/**
 * Selects the streams that get a connection. The first stream of changes in a visible tab always has one. Hidden tabs give up their
 * transcripts, and keep their changes only while there is room.
 *
 * @param queue the stream whose turn is next comes first
 */
export function selectStreams<Stream extends Candidate>(
  queue: readonly Stream[],
  keepsHidden: boolean,
): Stream[] {
  const watched = queue.filter(({ isWatched }) => isWatched);
  const first = watched.filter(({ kind }) => kind === 'changes').slice(0, 1);
  const hidden = queue.filter(({ isWatched, kind }) => keepsHidden && !isWatched && kind === 'changes');
  return [...new Set([...first, ...watched, ...hidden])].slice(0, STREAMS_MAX);
}

/** When visible tabs want more streams than there are connections, the one that has waited longest gets the next turn. */
export function nextTurn<Stream extends Candidate>(queue: readonly Stream[]): readonly Stream[] {
  const running = selectStreams(queue, false);
  const next = queue.findLast((stream) => stream.isWatched && !running.includes(stream));
  return next === undefined ? queue : [next, ...queue.filter((stream) => stream !== next)];
}
