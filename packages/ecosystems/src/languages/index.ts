export { findLanguage, isTypeTest, withoutEnding, withoutIndexFile } from './files.ts';
export { SCRIPT_FILE } from './javascript/index.ts';
export { type Language, type Messages } from './language.ts';
export { LANGUAGES } from './list.ts';
export { findNames, messagePattern, namesStaticTool } from './messages.ts';
export { anyOf, type Patterns } from './patterns.ts';
