/** A database with much finished work, and how much of it the queries read. */
export * from './generated-work.ts';
export * from './read-rows.ts';
