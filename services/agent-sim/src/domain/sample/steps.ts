/** The script of the built-in agent for the brief of `make demo`: the files of each step. */
import { SAMPLE_FIX } from './fix.ts';

const HISTORY = `import { existsSync, readFileSync } from 'node:fs';

const [name = '', file, ...words] = process.argv.slice(2);
try {
  if (!/^[a-z]+$/.test(name) || file === undefined) throw new Error('Usage: node history.mjs COMMAND FILE');
  if (!existsSync(file)) throw new Error(\`The file \${file} does not exist.\`);
  const orders = JSON.parse(readFileSync(file, 'utf8'));
  const module = new URL(\`commands/\${name}.mjs\`, import.meta.url);
  if (!existsSync(module)) throw new Error(\`There is no command \${name}.\`);
  const { default: command } = await import(module);
  for (const line of command(orders, words)) console.log(line);
} catch (error) {
  console.error(error.message);
  process.exitCode = 2;
}
`;

const USAGE = `# Order history

Shows the orders in an exported JSON file. It needs only Node.

    node history.mjs list FILE [--state STATE]
    node history.mjs show FILE ID

FILE looks like this, with the price of one piece in cents:

    [{ "id": "A1", "date": "2024-03-01", "state": "shipped", "items": [{ "name": "Tea", "quantity": 2, "cents": 450 }] }]
`;

const LIST = `import { parseArgs } from 'node:util';

export default function list(orders, words) {
  const { state } = parseArgs({ args: words, options: { state: { type: 'string' } } }).values;
  return orders
    .filter((order) => state === undefined || order.state === state)
    .sort((one, other) => other.date.localeCompare(one.date))
    .map((order) => \`\${order.date} \${order.id} \${order.state}\`);
}
`;

const SHOW = `export default function show(orders, [id]) {
  const order = orders.find((one) => one.id === id);
  if (order === undefined) throw new Error(\`There is no order \${id}.\`);
  const cents = order.items.reduce((sum, item) => sum + item.quantity * item.cents, 0);
  return [...order.items.map((item) => \`\${item.quantity} x \${item.name}\`), \`Total: \${(cents / 100).toFixed(2)}\`];
}
`;

const unitTest = (imported: string, title: string, body: string) => `import assert from 'node:assert/strict';
import { test } from 'node:test';
${imported}

test('${title}', () => {
  ${body}
});
`;

export const SAMPLE_STEPS = [
  {
    id: 'frame',
    title: 'Read the orders and call a command',
    description:
      'Write `history.mjs`. It reads FILE, calls the command, prints its lines, and reports errors. Describe the program in `docs/order-history.md`.',
    depends_on: [],
    criteria: ['C4'],
    files: {
      'history.mjs': HISTORY,
      'docs/order-history.md': USAGE,
      'test/history.test.mjs': unitTest(
        "import { spawnSync } from 'node:child_process';",
        'without arguments, the program prints its usage',
        "assert.match(spawnSync(process.execPath, ['history.mjs'], { encoding: 'utf8' }).stderr, /^Usage/);",
      ),
    },
  },
  {
    id: 'list',
    title: 'Add the command list',
    description:
      'Write `commands/list.mjs`. It sorts the orders, newest first, and filters them by `--state`.',
    depends_on: ['frame'],
    criteria: ['C1', 'C2'],
    files: {
      'commands/list.mjs': LIST,
      'test/list.test.mjs': unitTest(
        "import list from '../commands/list.mjs';",
        'a state without orders gives no lines',
        "assert.deepEqual(list([{ id: 'A1', date: '2024-03-01', state: 'open' }], ['--state', 'paid']), []);",
      ),
    },
  },
  {
    id: 'show',
    title: 'Add the command show',
    description: 'Write `commands/show.mjs`. It prints the items of one order and their total.',
    depends_on: ['frame'],
    criteria: ['C3'],
    files: {
      'commands/show.mjs': SHOW,
      'test/show.test.mjs': unitTest(
        "import show from '../commands/show.mjs';",
        'an unknown order is an error',
        "assert.throws(() => show([], ['A9']), /no order A9/);",
      ),
    },
  },
] as const;

export type SampleStep = (typeof SAMPLE_STEPS)[number] | typeof SAMPLE_FIX;

/** The step of the script that an order asks for, by its title and its description. */
export function sampleStepIn(order: string): SampleStep | undefined {
  if (order.includes(SAMPLE_FIX.description)) return SAMPLE_FIX;
  return SAMPLE_STEPS.find(({ title, description }) => order.includes(title) && order.includes(description));
}
