/** The screenshots that the agent host has taken. Each page has its warnings, and then its crops. All else is folded. */
import { previews } from '@whoosh/contracts';
import { codeBlock, codeSpan, foldedSection, sanitizeLine, shortCommit } from '@whoosh/pull-request-text';
import { paragraphs } from '@whoosh/stdx';

const PAGES_SHOWN_MAX = 2;
/** Two wider crops would shrink beside each other, so they stand above each other. */
const HALF_WIDTH_MAX = 520;
const DEVICE_WORDS: Readonly<Record<previews.Device, string>> = { desktop: 'Desktop', phone: 'Phone' };

/** Empty without a preview. */
export function previewText(preview: previews.Preview | undefined): string {
  if (preview === undefined) return '';
  const { problem, base_problem: ofBase, pages, left_out: leftOut } = preview;
  if (problem) return `**No screenshots.** ${describeProblem(problem)}`;
  const shown = pages.filter(({ difference }) => difference !== 'none').slice(0, PAGES_SHOWN_MAX);
  const rest = pages.filter((page) => !shown.includes(page) && page.difference !== 'none');
  return paragraphs(
    ofBase && `There are no screenshots of the base. ${describeProblem(ofBase)}`,
    ...shown.flatMap((page) => [...warnings(page, preview), figure(page)]),
    ...pages.filter((page) => page.difference === 'none').flatMap((page) => unchanged(page, preview)),
    ...rest.flatMap((page) => warnings(page, preview)),
    rest.length > 0 &&
      foldedSection(
        rest.length === 1 ? 'One more page' : `${rest.length} more pages`,
        paragraphs(...rest.map(figure)),
      ),
    leftOut &&
      `No screenshots of ${list(leftOut)}: WHOOSH opens up to ${previews.PAGES_MAX} paths, such as \`/cart\`.`,
    details(preview),
  );
}

function warnings({ path, before, after, errors }: previews.Page, preview: previews.Preview): string[] {
  const name = code(path);
  const styles = after.missing_styles;
  const onlyBefore = before?.missing_styles?.filter((url) => !styles?.includes(url)) ?? [];
  return [
    after.problem && `**Warning for ${name}:** ${line(after.problem)}`,
    before?.problem && before.problem !== after.problem && `${name} before: ${line(before.problem)}`,
    styles &&
      `**Warning for ${name}:** styles are missing, because ${list(styles)} did not load.${whyMissing(styles, preview)}`,
    onlyBefore.length > 0 && `${name} before: ${list(onlyBefore)} did not load.`,
    errors.length > 0 &&
      `**${before ? 'New errors' : 'Errors'} in the console** of ${name}:\n\n${codeBlock(errors.join('\n'))}`,
  ].filter((text) => typeof text === 'string');
}

function whyMissing(styles: readonly string[], { blocked = [], unreachable = [] }: previews.Preview): string {
  const hosts = new Set(styles.map((url) => URL.parse(url)?.host));
  const among = (all: readonly string[]) => all.filter((host) => hosts.has(host));
  return describeHosts(among(blocked), among(unreachable))
    .map((text) => ` ${text}`)
    .join('');
}

function describeHosts(blocked: readonly string[], unreachable: readonly string[]): string[] {
  return [
    blocked.length > 0 &&
      `WHOOSH has blocked ${list(blocked)}. An operator can allow a host's styles, scripts, fonts and images with \`WHOOSH_PREVIEW_ASSET_HOSTS\`, unless \`WHOOSH_AGENT_EGRESS\` is \`none\`.`,
    unreachable.length > 0 && `WHOOSH could not reach ${list(unreachable)}.`,
  ].filter((text) => typeof text === 'string');
}

/** Equal screenshots show an unchanged page only when they show that page, whole and with its styles. */
function unchanged(page: previews.Page, preview: previews.Preview): string[] {
  const { path, before, after, errors_of_blocking: excused } = page;
  const name = code(path);
  const warned = warnings(page, preview);
  if ([before, after].some((view) => view?.problem ?? view?.missing_styles))
    return [...warned, `So these screenshots cannot show whether ${name} has changed.`, figure(page)];
  const doubt =
    (after.asks_for_password &&
      'It asks for a password, so this can be a login form in its place: `preview.login` lets WHOOSH sign in.') ||
    (after.is_cut && 'They are cut, because the page is very long or scrolls inside.') ||
    (excused && 'A blocked request can have kept the page from working.');
  return [
    ...warned,
    doubt
      ? `The screenshots of ${name} show no difference. ${doubt}`
      : `The screenshots of ${name} are **the same before and after**.`,
  ];
}

/** An agent host of an earlier release sends no crops. */
function figure(page: previews.Page): string {
  const { path, crops, difference, after } = page;
  if (crops === undefined) return wholePage(page);
  const figures = crops.map(({ device, width, ...ids }) => {
    const name =
      code(path) + (device === 'phone' ? ' on a phone' : '') + (after.is_signed_out ? ', signed out' : '');
    const now = picture(ids.after, ids.before ? 'Screenshot after' : 'Screenshot');
    if (ids.before === undefined) return columns([[`**Screenshot:** ${name}\n\n${now}`]]);
    const cells = [
      `**Before:** ${name}\n\n${picture(ids.before, 'Screenshot before')}`,
      `**After**\n\n${now}`,
    ];
    return columns(width > HALF_WIDTH_MAX ? cells.map((cell) => [cell]) : [cells]);
  });
  return paragraphs(
    ...figures,
    difference === 'partly_shown' && `More of ${code(path)} has changed: see the whole pages.`,
  );
}

function wholePage({ path, before, after, difference }: previews.Page): string {
  const caption = (device: previews.Device, side = '') =>
    [DEVICE_WORDS[device], side].filter(Boolean).join(', ');
  const cell = (view: previews.View, device: previews.Device, side?: string) =>
    `**${caption(device, side)}:** ${code(path)}\n\n${picture(view[device], caption(device, side))}`;
  if (before && hasPictures(before) && difference !== 'none')
    return columns(
      previews.DEVICES.map((device) => [cell(before, device, 'before'), cell(after, device, 'after')]),
    );
  return hasPictures(after) ? columns([previews.DEVICES.map((device) => cell(after, device))]) : '';
}

function details({
  commit,
  base,
  base_problem: ofBase,
  pages,
  blocked = [],
  unreachable = [],
}: previews.Preview): string {
  if (!pages.some(({ after }) => hasPictures(after)))
    return paragraphs(...describeHosts(blocked, unreachable));
  const compared = base === undefined || ofBase ? '' : `the base ${shortCommit(base)} and `;
  const excused = pages.flatMap(({ errors_of_blocking: errors = [] }) => errors);
  const cut = pages.flatMap(({ path, after }) => (after.is_cut ? path : []));
  return foldedSection(
    'Whole pages, on a desktop and a phone',
    paragraphs(
      `Screenshots by WHOOSH, of ${compared}commit ${shortCommit(commit)}.`,
      ...describeHosts(blocked, unreachable),
      excused.length > 0 &&
        `The missing files can have caused these errors in the console:\n\n${codeBlock([...new Set(excused)].join('\n'))}`,
      cut.length > 0 && `A part of ${list(cut)} is cut: it is below six screens, or scrolls inside the page.`,
      ...pages.filter(({ crops, difference }) => crops ?? difference === 'none').map(wholePage),
    ),
  );
}

function describeProblem({ text, output }: previews.Problem): string {
  return line(text) + (output ? `\n\n${foldedSection('The end of the output', codeBlock(output))}` : '');
}

function hasPictures(view: previews.View): boolean {
  return previews.DEVICES.some((device) => view[device] !== undefined);
}

function picture(id: string | undefined, caption: string): string {
  return id === undefined ? 'No screenshot' : `![${caption}](/attachments/${id})`;
}

/** The columns of a Markdown table differ in width, which would scale two screenshots differently. */
function columns(rows: readonly (readonly string[])[]): string {
  const row = (cells: readonly string[]) =>
    cells
      .map((markdown) => `<td width="${100 / cells.length}%" valign="top">\n\n${markdown}\n\n</td>`)
      .join('');
  return `<table>${rows.map((cells) => `<tr>${row(cells)}</tr>`).join('')}</table>`;
}

function code(text: string): string {
  return codeSpan(text, previews.TEXT_CHARACTERS_MAX);
}

function line(text: string): string {
  return sanitizeLine(text, previews.TEXT_CHARACTERS_MAX);
}

function list(items: readonly string[]): string {
  return items.map(code).join(', ');
}
