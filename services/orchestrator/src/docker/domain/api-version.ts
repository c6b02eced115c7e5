/** API 1.41 (Docker Engine 20.10) is the first that drops capabilities and limits the processes of a service. */
const MINOR_VERSION_MIN = 41;

/** The oldest API version that the engine supports and that can describe an agent, such as `v1.41`. */
export function chooseApiVersion(oldestOfEngine: string | undefined): string {
  const minor = Number(/^1\.(\d{1,3})$/.exec(oldestOfEngine ?? '')?.[1] ?? 0);
  return `v1.${Math.max(MINOR_VERSION_MIN, minor)}`;
}
