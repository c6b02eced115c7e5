export { problemsOf, settingsReader } from './settings-reader.ts';
