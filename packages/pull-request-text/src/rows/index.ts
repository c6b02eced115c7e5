/** The page and the command line load only this folder, so it imports no schema and no Markdown parser. */
export { checkGroups } from './check-groups.ts';
export * from './rows.ts';
export * from './style.ts';
export * from './verdict.ts';
