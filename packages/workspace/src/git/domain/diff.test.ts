import { expect, test } from 'vitest';
import { parseDiff } from './diff.ts';

const DIFF = `diff --git src/a.ts src/a.ts
index 1..2 100644
--- src/a.ts
+++ src/a.ts
@@ -3 +3,2 @@ function a() {
-  return 1;
+  return 2;
+  // --- not a header
@@ -9,0 +11 @@
+last
diff --git test/a.test.ts test/a.test.ts
--- test/a.test.ts
+++ test/a.test.ts
@@ -1,2 +1 @@
-  expect(a()).toBe(1);
-  expect(b()).toBe(1);
+  xit('works', () => undefined);
diff --git test/old_test.py test/old_test.py
deleted file mode 100644
--- test/old_test.py
+++ /dev/null
@@ -1 +0,0 @@
-assert True
diff --git logo.png logo.png
Binary files logo.png and logo.png differ
`;

test('a diff has the changed lines of each text file', () => {
  expect(parseDiff(DIFF)).toEqual([
    {
      path: 'src/a.ts',
      added: [
        { line: 3, text: '  return 2;' },
        { line: 4, text: '  // --- not a header' },
        { line: 11, text: 'last' },
      ],
      removed: ['  return 1;'],
    },
    expect.objectContaining({ path: 'test/a.test.ts' }),
    { path: 'test/old_test.py', added: [], removed: ['assert True'] },
  ]);
});

test.each(['\r', '\u2028'])('no line of a diff can hide behind the character %j', (end) => {
  const diff = `diff --git a a\n--- a\n+++ a\n@@ -0,0 +1,3 @@\n+1${end}diff --git b\n+2${end}@@ 3\n+4\n`;
  const [file] = parseDiff(diff);
  expect(file?.added.map(({ text }) => text)).toEqual([`1${end}diff --git b`, `2${end}@@ 3`, '4']);
});
