import { type WorkflowFacts } from '../common/workflow.ts';

/** Matches `cargo nextest run` and `cargo llvm-cov`. An action downloads these programs, and they run the same tests as Cargo. */
const OTHER_RUNNER = /^cargo (?:nextest run|llvm-cov(?! (?:report|clean))|tarpaulin)\b/;
const TEST_OPTION =
  / (?:--(?:workspace|all|all-features|all-targets|no-default-features|locked|lib|bins|tests)(?!\S)|(?:-p|--package|--features|--exclude)[ =](?:"[^"]*"|\S+))/g;

export const workflow: WorkflowFacts = {
  extension: '.rs',
  programs: /cargo|rustup/,
  actions: [
    {
      uses: /rust-toolchain@|^actions-rs\/toolchain@|\/setup-rust(?:-action)?@/,
      translate: ({ toolchain }, { version }) => ({
        tools: [{ program: 'rust', version: toolchain ?? /^1\.\d+/.exec(version)?.[0] }],
      }),
    },
    {
      uses: /^actions-rs\/cargo@/,
      translate: ({ command = '', args = '' }) => ({ run: `cargo ${command} ${args}` }),
    },
  ],
  image: { name: /^rust$/, program: 'rust' },
  skipsTests: /^cargo .* --no-run\b/,
  choosesMembers: /^cargo .* (?:-p|--package|--exclude)\b/,
  publishes: /cargo publish/,
  translate(command) {
    if (command.startsWith('rustup ')) return { tools: [{ program: 'rust' }] };
    if (OTHER_RUNNER.test(command))
      return { run: [`cargo test${command.match(TEST_OPTION)?.join('') ?? ''}`] };
    return /^cargo install (?!.*--path)/.test(command) ? { install: [command] } : undefined;
  },
};
