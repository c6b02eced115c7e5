import { setupAction, type WorkflowFacts } from '../common/workflow.ts';

export const workflow: WorkflowFacts = {
  actions: [
    setupAction(/\/setup-just@/, 'just'),
    setupAction(/\/setup-task@/, 'go-task'),
    setupAction(/\/setup-terraform@/, 'terraform', 'terraform_version'),
    // These actions only wrap a script.
    {
      uses: /^nick-\w+\/retry@|\/wretry\.action@|xvfb[\w-]*@/,
      translate: ({ command, run }) => ({ run: command ?? run }),
    },
    {
      uses: /\/cache-apt-pkgs-action@/,
      translate: ({ packages = '' }) => ({ run: `apt-get install ${packages.replaceAll(/\s+/g, ' ')}` }),
    },
  ],
  machineVariable: /XDG_CACHE_HOME=\//,
  audits: /snyk|trivy|osv-scanner/,
  skipsTests: / --(?:version|help)$/,
  wrapper:
    /xargs(?: (?:-[nPLIda] \S+|-\S+))*|(?:env|exec|time|timeout|nice|xvfb-run)(?: [-\d]\S*)*|(?:ba)?sh(?: -[euxv]+)*(?! -)|\w+=\S*/,
};
