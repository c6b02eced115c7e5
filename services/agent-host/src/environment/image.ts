/** What `image` in `.whoosh.yaml` means for this host. The orchestrator has chosen the image before the host started. */
import { isListedImage } from '@whoosh/repository-rules';
import { type Env } from '../config.ts';

export interface ImageCheck {
  /** Why the work must not begin. */
  readonly problem?: string;
  readonly notice?: string;
}

type ImageEnv = Pick<Env, 'WHOOSH_REPOSITORY_IMAGE' | 'WHOOSH_REPOSITORY_IMAGES' | 'WHOOSH_AGENT_RUNTIME'>;

/** These belong to the host or the container. All others are from the `ENV` lines of the image. */
const OWN_VARIABLE =
  /^(?:(?:WHOOSH|CHORUS|BACKBEAT|NATS)_.*|TRACEPARENT|LOG_LEVEL|ENVIRONMENT|NODE_COMPILE_CACHE|DOCKER_HOST|HOME|HOSTNAME|PWD|OLDPWD|SHLVL|_)$/;

export function checkImage(image: string | undefined, env: ImageEnv): ImageCheck {
  if (image === undefined || image === env.WHOOSH_REPOSITORY_IMAGE) return {};
  const asks = `\`.whoosh.yaml\` asks for the image \`${image}\``;
  if (env.WHOOSH_AGENT_RUNTIME !== 'swarm') {
    return { notice: `${asks}. It was not used, because WHOOSH has not started this agent in Docker Swarm.` };
  }
  if (!isListedImage(image, env.WHOOSH_REPOSITORY_IMAGES)) {
    return {
      problem: `${asks}, which is not on the list of allowed images. Ask the operator of WHOOSH to add it to \`WHOOSH_REPOSITORY_IMAGES\`, or change \`image\`.`,
    };
  }
  return { notice: `${asks}. It was not used, because the container of this agent was running already.` };
}

/** The variables that the repository's own image defines, such as `ANDROID_HOME`. The secrets of a container are files. */
export function imageVariables(env: Readonly<Record<string, string | undefined>>): Record<string, string> {
  if (!env['WHOOSH_REPOSITORY_IMAGE']) return {};
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) =>
      value === undefined || OWN_VARIABLE.test(name) ? [] : [[name, value]],
    ),
  );
}
