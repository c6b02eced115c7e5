/** A subject that reconciles its own rows with issues or pull requests. */
export interface ChangeListener {
  changed(repositoryId: string, numbers: readonly number[]): Promise<void>;
  /**
   * A scan reads only issues, and the poll goes on from its start. So changes of comments and pull requests from before may have given no
   * hint, for example while the repository was disabled.
   */
  scanned(repositoryId: string): Promise<void>;
  /** CI has reported about a commit. */
  checked?(repositoryId: string, sha: string): Promise<void>;
  /** A webhook has reported a status that WHOOSH has set on this commit. */
  ownStatusDelivered?(giteaId: number, sha: string): void;
  /** @param ref such as `refs/heads/main` */
  pushed?(repositoryId: string, ref: string, sha: string): Promise<void>;
}
