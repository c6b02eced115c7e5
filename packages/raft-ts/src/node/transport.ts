import { type Message, type NodeId } from '../message.ts';

export interface TransportEvents {
  readonly onMessage: (message: Message) => void;
  /** The connection from this peer closed. Most likely its process has ended. */
  readonly onPeerDisconnected: (id: NodeId) => void;
  /** @deprecated Use `onPeerDisconnected`. */
  readonly onPeerSilent?: (id: NodeId) => void;
  /** The connection to this peer closed. The last messages may be lost. */
  readonly onPeerUnreachable: (id: NodeId) => void;
}

/** Counters since the start. */
export interface TransportCounters {
  readonly framesIn: number;
  readonly framesOut: number;
  /** Messages dropped because a peer was not connected or too slow. */
  readonly dropped: number;
  /**
   * Closed connections by reason. `rejected_by_peer`: the peer closed the connection without proving its
   * identity.
   */
  readonly refused: Readonly<Record<string, number>>;
  readonly connects: number;
}

/** Sends messages without guarantee: it can lose, repeat and reorder them, but not change them. */
export interface Transport extends AsyncDisposable {
  readonly counters: TransportCounters;
  readonly address: { readonly host: string; readonly port: number } | undefined;
  send(message: Message): void;
  /** Whether messages can be sent to the peer now. A frozen peer can be connected. */
  isConnected(id: NodeId): boolean;
}

/** The network of a cluster of one. */
export const NO_TRANSPORT: Transport = {
  counters: { framesIn: 0, framesOut: 0, dropped: 0, refused: {}, connects: 0 },
  address: undefined,
  send: () => undefined,
  isConnected: () => false,
  [Symbol.asyncDispose]: async () => undefined,
};
