/** The files of a release redirect from the first host to the others. */
export const GITHUB_RELEASES: readonly string[] = [
  'github.com',
  'objects.githubusercontent.com',
  'release-assets.githubusercontent.com',
];
/** These hosts serve clones and archives of repositories. */
export const GITHUB_SOURCES: readonly string[] = ['github.com', 'api.github.com', 'codeload.github.com'];
export const GOOGLE_STORAGE = 'storage.googleapis.com';
