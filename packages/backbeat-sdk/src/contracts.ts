/** The entry point `/contracts`: the messages of BACKBEAT, for programs that install only the SDK. */
export { backbeat, claimedWork, inboxPrefix, STREAMS } from '@whoosh/contracts';
