/** The deprecated entry point `/keys`. New programs import `@whoosh/beat-signatures`. */
export * from '@whoosh/beat-signatures';
