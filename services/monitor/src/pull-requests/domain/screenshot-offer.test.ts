import { expect, test } from 'vitest';
import { changesPages, lacksPreview } from './screenshot-offer.ts';

const changes = (path: string, line = '', ...others: string[]) =>
  changesPages(
    [path, ...others].map((each) => ({ path: each, previousPath: null })),
    `diff --git a/x.md b/x.md\n+<div>\ndiff --git a/${path} b/${path}\n@@ -1 +1 @@\n+${line}\n`,
  );

test.each([
  ['app/templates/_post.html'],
  ['app/views/orders/show.html.erb'],
  ['resources/views/cart.blade.php'],
  ['web/src/Cart.tsx'],
  ['src/App.vue'],
  ['static/site.scss'],
  ['src/app/cart/cart.component.ts'],
  ['src/components/Cart.js', '<div className="cart">'],
  ['views/cart.ejs', '<li>'],
])('a change of %s can be seen', (path, line = '') => expect(changes(path, line)).toBe(true));

test.each([
  ['app/routes.py', '<div>'],
  ['docs/_static/theme.css'],
  ['tests/fixtures/page.html'],
  ['src/__tests__/Cart.tsx'],
  ['src/Cart.test.tsx'],
  ['src/Cart.stories.tsx'],
  ['htmlcov/index.html'],
  ['coverage.html'],
  ['app/templates/email/reset_password.html'],
  ['app/views/user_mailer/welcome.html.erb'],
  ['src/WelcomeEmail.tsx'],
  ['static/bootstrap.min.css'],
  ['roles/web/templates/nginx.conf.j2', 'listen 80;'],
  ['src/pages/api/cart.ts', 'return total;'],
  ['src/Cart.tsx', '<View style={styles.row}>'],
])('a change of %s gets no offer', (path, line = '') => expect(changes(path, line)).toBe(false));

test('only valid rules without a preview, which the change leaves alone, get the offer', () => {
  expect(changes('index.html', '', '.whoosh.yaml')).toBe(false);
  const sources = [undefined, 'checks: [make]', 'preview: {start: make serve}', 'checks: {'];
  expect(sources.map(lacksPreview)).toEqual([true, true, false, false]);
});
