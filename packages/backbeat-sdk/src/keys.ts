/** The entry point `/keys`, for programs that install only the SDK. */
export * from '@whoosh/beat-signatures';
