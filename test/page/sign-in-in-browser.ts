import { type Page } from 'playwright-core';
import { GITEA_PASSWORD, type GiteaAccount } from '@whoosh/testkit';

/** Chooses "Sign in with Gitea" on the open page, and does what Gitea asks for. Resolves when the browser is back at WHOOSH. */
export async function signInInBrowser(
  page: Page,
  { login, password = GITEA_PASSWORD }: GiteaAccount,
): Promise<void> {
  const finished = page.waitForResponse((response) => response.url().endsWith('/sign-in/finish'));
  const name = page.locator('#user_name');
  const authorize = page.locator('#authorize-app');
  /** Gitea leaves out the steps that this browser or this person has already done. */
  const isShown = (step: typeof name) =>
    Promise.race([
      step.waitFor().then(
        () => true,
        () => false,
      ),
      finished.then(() => false),
    ]);
  await page.getByRole('button', { name: 'Sign in with Gitea' }).click();
  if ((await isShown(name.or(authorize))) && (await name.isVisible())) {
    await name.fill(login);
    await page.locator('#password').fill(password);
    await page.locator('#password').press('Enter');
  }
  if (await isShown(authorize)) await authorize.click();
  await finished;
}
