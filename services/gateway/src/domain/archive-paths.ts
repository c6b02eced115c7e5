export const ARCHIVE_UPLOAD_PATH = '/api/v1/runs/{runID}/archive';

export const ARCHIVE_DOWNLOAD_PATH = '/api/v1/installs/{key}/archive';
