/** What the scripted agent does after one prompt. */
export interface Step {
  /** Files to write; null deletes one. */
  readonly files?: Readonly<Record<string, string | null>>;
  /** Sends a plan whose entries have these states. */
  readonly plan?: readonly ('pending' | 'in_progress' | 'completed')[];
  /** A command to run in the checkout. */
  readonly run?: string;
  /** Requests permission for a command, and stores the answer in the file `permission` of the home folder. */
  readonly ask?: string;
  /** Calls the model. When the provider refuses the call, the turn ends without a message, as with some real agents. */
  readonly callsModel?: boolean;
  /** Repeats this call until the provider accepts it. */
  readonly repeatsCalls?: boolean;
  /**
   * Waits for a steering request, and stores it in the file `steered` of the home folder. With such a step, the agent announces steering.
   * `ended`: its turn has ended a moment before the request.
   */
  readonly steering?: 'accepted' | 'refused' | 'ended';
  /** Ends the turn with this error. */
  readonly fails?: string;
  /** Ends the turn for this reason, without a message. */
  readonly stops?: 'cancelled' | 'end_turn' | 'max_tokens' | 'max_turn_requests';
  /** Waits after everything else, until it is cancelled or killed. */
  readonly hangs?: boolean;
  /** The last message: a text, or an object for the JSON block. */
  readonly says: string | object;
}
