import { textAt } from '../common/parsed-data.ts';
import { quote } from '../common/shell.ts';
import { type Program } from '../common/tool-needs.ts';

export const DOTNET_SDK: Program = {
  name: 'dotnet-sdk',
  version: 'dotnet --version',
  lineLength: 2,
  versionFiles: ['global.json'],
  companions: [{ spec: 'dotnet-aspnetcore', probe: 'dotnet --list-runtimes | grep -q AspNetCore' }],
  readVersion(data) {
    const version = textAt(data, 'sdk', 'version');
    return version && `${version} ${textAt(data, 'sdk', 'rollForward') ?? 'patch'}`;
  },
  // With these policies, the SDK refuses to start unless it has that version, or a later one of the same hundred.
  resolvePin(pin, file) {
    const [, version, line, band, policy] =
      /^((\d{1,3}\.\d)\.(\d)\d\d) (patch|latestPatch|disable)$/.exec(pin) ?? [];
    if (version === undefined) return undefined;
    return {
      spec: `dotnet-sdk${policy === 'disable' ? `=${version}` : `>=${version},<${line}.${Number(band) + 1}00`}`,
      probe: `cd ${quote(`./${file.replace(/[^/]+$/, '')}`)} && dotnet --version`,
      file,
      reason: `\`${file}\` names ${version}`,
    };
  },
};
