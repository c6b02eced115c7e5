/** Finds the jobs, steps and commands that deploy, publish or upload. */
import { publishesPackage, runnerCommand, taskNames } from '@whoosh/ecosystems';
import { type ReachedCommand } from '../../../shell/reach.ts';
import { type Job } from '../read/jobs.ts';
import { type Step } from '../read/steps.ts';
import { isDeployTitle } from '../read/titles.ts';

const DEPLOY_COMMAND =
  /^(?:sudo )?(?:(?:docker|podman|buildah)(?:-compose)? (?:.* )?(?:--)?push|git (?:-[cC] \S+ )*push|(?:gh|tea|glab) releases?|ssh(?:pass)?|scp|[sl]?ftp|rsync .*\S:\S*|rclone|s3cmd|gsutil|skopeo copy|(?:oras|crane) (?:push|copy)|kubectl (?:.* )?(?:apply|set|rollout)|helm (?:install|upgrade|push)|(?:terraform|tofu) apply|(?:pulumi|railway) up|ansible-playbook|aws (?:s3|ecs|lambda)(?! .*--endpoint)|vercel|heroku|surge|sentry-cli|(?:fly(?:ctl)?|netlify|wrangler|firebase|serverless|sls|sam|cdk|gcloud|docker stack|az) (?:.* )?(?:deploy|publish|upload))(?: |$)/;
const REPORT_UPLOAD =
  /^(?:\S*\/)?(?:codecov\S*|\S*[cg]overalls\S*|cc-test-reporter|sonar-scanner|chromatic)(?: |$)|^(?:curl|wget) .*(?:codecov|codacy|coveralls)\./;
const SENDS_FILE = /^(?:curl|wget) (?:.* )?(?:-[a-zA-Z]*T|--(?:upload|post|body)-file|(?:-F|--form) \S+=@)/;
const SENDS_DATA =
  /^(?:curl|wget) (?:.* )?(?:-[a-zA-Z]*[dF] |--(?:data|form|json|post-data)|(?:-[a-zA-Z]*X|--request) ?(?:POST|PUT|PATCH|DELETE))/;
/** A setup can fill a server of its own job. */
const OWN_HOST = /localhost|127\.0\.0\.1|http:\/\/[\w-]+[:/]/;
const DEPLOY_NAME = /^release(?:$|[-_:])|(?:^|[-_:])(?:deploy|publish|upload)(?:$|[-_:])/;
/** Matches `db:deploy`, `vendor:publish` and `test:upload`. */
const LOCAL_NAME =
  /^(?:db|migrat\w*|prisma|vendor|tests?|check|lint)[-_:]|[-_:](?:db|migrations?|dirs?)$|^upload[-_]test$/;
/** Such a script tests what will be released. Its commands decide, when WHOOSH can read them. */
const RELEASE_CHECK_NAME = /^release[-_:](?:test|check)s?$/;
/** Matches the name in `PROGRAM scripts/upload.EXTENSION`. */
const SCRIPT_NAME =
  /^(?!(?:cp|mv|rm|cat|touch|\w*lint|\w*check) )\S+ (?:run )?(?:\S*\/)?([\w-]+)\.\w{2,3}(?: |$)/;
const DEPLOY_STEP =
  /^\W*(?:step )?(?:deploy|publish|upload|release|push|notify|send)(?![a-z])(?!.*(?:migrat|database|\bdb\b|schema|prisma|vendor|fixture))(?! (?:mode|build)$)/i;
/** Many actions with `publish` in their name only publish the results of tests. */
const DEPLOY_ACTION =
  /^(?![^@]*(?:test|coverage))[^@]*(?:deploy|publish|release(?!r|-downloader)|pages|ssh-action|scp-action|vercel|netlify|wrangler|auto-commit|github-push)/i;

/** Any unknown command of such a job can be the one that deploys. */
export function isDeployJob({ titles, environment }: Job): boolean {
  return isDeployTitle(titles) || !/^(?:|ci|test\w*)$/i.test(environment);
}

export function isDeployStep({ name, uses, inputs, image }: Step): boolean {
  if (uses === '') return DEPLOY_STEP.test(name) || (image !== undefined && isDeployTitle(name));
  return (
    DEPLOY_ACTION.test(uses) ||
    (inputs['push'] ?? 'false') !== 'false' ||
    /^release(?!.*--snapshot)/.test(inputs['args'] ?? '')
  );
}

export function publishes({ bare, isFollowed }: ReachedCommand): boolean {
  const script = runnerCommand(bare) === undefined ? SCRIPT_NAME.exec(bare)?.slice(1) : undefined;
  const tasks = taskNames(bare).filter((it) => it !== 'run');
  // In `yarn prisma migrate deploy`, the later words are no tasks.
  const names = [
    ...(tasks.some((it) => it.startsWith('migrat')) ? tasks.slice(0, 1) : tasks),
    ...(script ?? []),
  ];
  return (
    !bare.includes('--dry-run') &&
    ([DEPLOY_COMMAND, REPORT_UPLOAD, SENDS_FILE].some((it) => it.test(bare)) ||
      (SENDS_DATA.test(bare) && !OWN_HOST.test(bare)) ||
      / --push(?:=true)?(?: |$)/.test(bare) ||
      publishesPackage(bare) ||
      names.some(
        (it) => DEPLOY_NAME.test(it) && !LOCAL_NAME.test(it) && !(isFollowed && RELEASE_CHECK_NAME.test(it)),
      ))
  );
}
