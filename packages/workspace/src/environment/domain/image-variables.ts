/** These variables belong to WHOOSH or the container. All others are from the `ENV` lines of the image. */
const OWN_VARIABLE =
  /^(?:(?:WHOOSH|CHORUS|BACKBEAT|NATS)_.*|TRACEPARENT|LOG_LEVEL|ENVIRONMENT|NODE_COMPILE_CACHE|DOCKER_HOST|HOME|HOSTNAME|PWD|OLDPWD|SHLVL|_)$/;

/** The variables that the repository's own image defines, such as `ANDROID_HOME`. The secrets of a container are files. */
export function imageVariables(env: Readonly<Record<string, string | undefined>>): Record<string, string> {
  if (!env['WHOOSH_REPOSITORY_IMAGE']) return {};
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) =>
      value === undefined || OWN_VARIABLE.test(name) ? [] : [[name, value]],
    ),
  );
}
