/**
 * Marks a comment on an issue, so that the monitor finds it again when its row has no id of it: after a crash, or after the database was
 * restored from a backup. The id of the task would not do, because a task that is newer than the backup gets another one.
 */
export function marker(installation: string, attempt: number, topic: string): string {
  return `<!-- whoosh:${installation}:${attempt}:${topic} -->`;
}

/** Whether a text ends with a marker, as each of the monitor's texts does. A marker in a quote does not count. */
export function hasMarker(body: string): boolean {
  return /(^|\n)<!-- whoosh:[^\n]*$/.test(body.trimEnd());
}

export function topicOf(body: string): string | undefined {
  return /:([^:\s]+) -->$/.exec(body.slice(body.lastIndexOf('<!-- whoosh:')).trimEnd())?.[1];
}
