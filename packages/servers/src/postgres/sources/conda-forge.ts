/** PostgreSQL from conda-forge, with all its programs. */
import { installFromCondaForge } from '../../install/conda-forge.ts';
import { type PostgresSource } from './postgres-source.ts';

const VERSION = '18.6';

export const condaForge: PostgresSource = {
  name: 'conda-forge',
  version: VERSION,
  install: (prefix, context) =>
    installFromCondaForge({ title: 'PostgreSQL', name: 'postgresql', version: VERSION }, prefix, context),
};
