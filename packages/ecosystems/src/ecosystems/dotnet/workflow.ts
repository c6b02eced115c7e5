import { type WorkflowFacts } from '../common/workflow.ts';

export const workflow: WorkflowFacts = {
  extension: '.cs',
  programs: /dotnet/,
  actions: [
    {
      uses: /\/setup-dotnet@/,
      // The SDK refuses to run in another version than that of global.json.
      translate: (inputs, { root }) => ({
        tools: [
          { program: 'dotnet-sdk', version: root.has('global.json') ? undefined : inputs['dotnet-version'] },
        ],
      }),
    },
  ],
  image: { name: /^sdk$/, program: 'dotnet-sdk' },
  tests: /dotnet test/,
  publishes: /(?:dotnet )?nuget push/,
};
