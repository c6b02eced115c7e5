/** What `image` in `.whoosh.yaml` means for this host. The orchestrator has chosen the image before the host started. */
import { isListedImage } from '@whoosh/repository-rules';
import { type Env } from '../config.ts';

export interface ImageCheck {
  /** Why the work must not begin. */
  readonly problem?: string;
  readonly notice?: string;
}

type ImageEnv = Pick<Env, 'WHOOSH_REPOSITORY_IMAGE' | 'WHOOSH_REPOSITORY_IMAGES' | 'WHOOSH_AGENT_RUNTIME'>;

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
