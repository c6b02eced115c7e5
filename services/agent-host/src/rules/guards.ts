import { type project, type work } from '@whoosh/contracts';
import { pathList } from '@whoosh/stdx';

export function amendLine({ brief }: Pick<project.FinishedProject, 'brief'>): string {
  return `@whoosh amend #${brief}`;
}

/** The finished projects whose acceptance tests guard a round. An agent changes their folders only after the line of a maintainer. */
export class Guards {
  #projects: readonly project.FinishedProject[];

  constructor(task: Pick<work.TaskWork, 'finished_projects'>) {
    this.#projects = task.finished_projects ?? [];
  }

  get all(): project.FinishedProject[] {
    return this.#projects.filter((each) => each.has_tests);
  }

  /** The line can arrive during a turn. */
  follow(task: Pick<work.TaskWork, 'finished_projects'>): void {
    this.#projects = task.finished_projects ?? this.#projects;
  }

  ownerOf(path: string): project.FinishedProject | undefined {
    return this.all.find(({ folder }) => `${path}/`.toLowerCase().startsWith(`${folder.toLowerCase()}/`));
  }

  /** Says who has allowed which change, and offers the line for files that were left out. */
  notices(changed: readonly string[], leftOut: readonly string[]): string[] {
    return this.all.flatMap((guard) => {
      const isOwn = (path: string): boolean => this.ownerOf(path) === guard;
      if (guard.amended_by === undefined)
        return leftOut.some(isOwn)
          ? `To let this task change \`${guard.folder}\`, comment \`${amendLine(guard)}\`.`
          : [];
      return changed.some(isOwn)
        ? `\`${guard.amended_by}\` has allowed this task to amend the finished project #${guard.brief}. It changes ${pathList(changed.filter(isOwn))}.`
        : [];
    });
  }
}
