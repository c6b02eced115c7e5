import { type TestSyntax } from '../language.ts';

export const tests: TestSyntax = {
  attributes: [[/^\s*#\[/, '#[case(1)]']],
  testAttributes: [[/#\[(?:\w+::)*(?:rs)?test(?:_case)?\b/, '#[tokio::test]']],
  groups: [[/^\s*(?:pub\S* )?(?:mod|impl)\b/, 'mod tests {']],
  skips: [[/#\[(?:ignore|should_panic|cfg_attr\(.*ignore|cfg\((?:any\(\)|FALSE))/, '#[ignore]']],
  assertions: [[/\bdebug_assert\w*!/, 'debug_assert_eq!(total, 3);']],
  compileErrors: [[/^error.*\n\s*--> /, 'error[E0425]: cannot find function\n --> tests/cart.rs:3:5']],
};
