/** Matches a line in which a shell, Docker's client, one of its libraries or Testcontainers says that it has no Docker. */
export const NO_DOCKER: readonly RegExp[] = [
  /(?:cannot|could not|couldn't|failed to|while trying to) connect to (?:the )?docker\b/i,
  /could not find a (?:valid docker environment|working container runtime strategy)|attempts to find a docker environment failed/i,
  /error while fetching server api version|rootless docker not found|docker is either not running or misconfigured/i,
  /(?:connect E[A-Z]+|dial unix|SocketNotFoundError\W+|socket not found:) ?\S{0,100}docker\.sock/i,
  /(?<![\w./-])docker(?:-compose)?"?: (?:(?:command |executable file )?not found)|^make\S*: docker(?:-compose)?: no such file/i,
  /spawn(?:Sync)? docker(?:-compose)? ENOENT|(?:no such file or directory:|cannot run program) ['"]docker(?:-compose)?['"]/i,
  /'compose' is not a docker command|unknown command: docker compose/,
];
