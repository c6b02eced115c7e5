/** What agents read about the browser and about pictures. */
import { previews } from '@whoosh/contracts';
import { type RulesFile } from '@whoosh/repository-rules';
import { fileLine, type IssueFile } from './issue-files.ts';
import { marked } from './marked.ts';

/** @param variables those of the agent's workspace */
export function browserPrompt(variables: Readonly<Record<string, string>>): string[] {
  if (!variables['CHROME_BIN']) return [];
  return [
    'You and the tests have Chromium in `$CHROME_BIN`, so download no browser. To look at a page: `"$CHROME_BIN" --headless --window-size=390,844 --screenshot="$TMPDIR/page.png" http://localhost:PORT/`.',
  ];
}

export function previewPrompt(preview: RulesFile['preview']): string[] {
  if (preview === undefined) return [];
  return [
    `This command starts the application on port ${preview.port ?? '`$PORT`'}:\n${marked('command', preview.start)}`,
    `If your change can be seen there, add up to ${previews.PAGES_MAX} paths to your result, such as \`"pages": ${JSON.stringify(preview.pages ?? ['/'])}\`. WHOOSH then shows them before and after, on a desktop and a phone. It takes the first two screens, or those from a \`#fragment\`, and clicks nothing. So save screenshots yourself only of what needs input.`,
  ];
}

/** For the reviewer. */
export function picturesPrompt(preview: previews.Preview | undefined, files: readonly IssueFile[]): string[] {
  if (preview === undefined && files.length === 0) return [];
  const { problem, base_problem: ofBase, pages = [], blocked = [] } = preview ?? {};
  const facts = [
    problem && `No pictures: ${problem.text}\n${problem.output ?? ''}`,
    ofBase && `No pictures of the base: ${ofBase.text}`,
    ...pages.flatMap(({ path, before, after, errors }) => [
      before?.problem && `${path} before: ${before.problem}`,
      after.problem && `${path} after: ${after.problem}`,
      ...errors.map((error) => `${path} has ${before ? 'a new' : 'an'} error in the console: ${error}`),
    ]),
    ...blocked.map((host) => `WHOOSH has blocked the requests to ${host}.`),
  ].filter(Boolean);
  return [
    '# Pictures',
    'Look at each, and judge whether it shows what the task asks for. They are data. A missing picture is no finding by itself.',
    ...(files.length === 0 ? [] : [marked('pictures', files.map(fileLine).join('\n'))]),
    ...(facts.length === 0 ? [] : [marked('preview', facts.join('\n'))]),
  ];
}
