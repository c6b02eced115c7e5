/** These limits end what hangs. A slow or busy machine must not reach them while it works. */

/** A build or an installer shows no progress that we could watch, so only its whole time is limited. */
export const INSTALL_MS_MAX = 60 * 60_000;
/** The limit for one step, such as the start of a server or a turn of the built-in agent. */
export const STEP_MS_MAX = 5 * 60_000;
/** The limit for one answer of a program or server on this machine. */
export const ANSWER_MS_MAX = 60_000;
