export * from './brief-rows.ts';
export * from './checks-text.ts';
export * from './find-code.ts';
export * from './inline-text.ts';
export * from './rows/index.ts';
export * from './run-report.ts';
export * from './sanitize.ts';
export * from './untested-text.ts';
