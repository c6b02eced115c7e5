import { type PartialEcosystem } from '../ecosystem.ts';

export const perl: PartialEcosystem = {
  name: 'Perl',
  commands: { interpreter: /perl/ },
  machine: { etc: ['perl'] },
  network: { registries: ['cpan.metacpan.org', 'www.cpan.org'] },
};
