/** The built-in agent has a script for exactly these criteria: services/agent-sim/src/domain/sample. */
export const sampleBrief = {
  title: 'Design Brief: order history for customers',
  body: `## Goal
Support staff look up the orders of a customer in an exported JSON file, with a small program for Node that needs no packages.

## Acceptance criteria
- \`node history.mjs list FILE\` prints one line for each order, newest first.
- \`node history.mjs list FILE --state STATE\` prints only the orders in this state.
- \`node history.mjs show FILE ID\` prints the items of one order and their total.
- If FILE does not exist, the program names it and ends with exit code 2.

## Out of scope
Changing or cancelling an order.
`,
};
