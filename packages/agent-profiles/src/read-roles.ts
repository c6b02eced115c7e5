import * as z from 'zod';
import { Capability, RoleId } from '@whoosh/contracts';
import { nearestName } from '@whoosh/stdx';
import { problemText, readYaml } from '@whoosh/yaml-files';

/** Role files for CHORUS have these fields too. They change nothing here. */
const withoutEffect = z.unknown().optional();

const Role = z.strictObject({
  id: RoleId,
  name: z.string().min(1).max(100).optional(),
  description: z.string().max(1_000).optional(),
  system_prompt: z.string().max(16_384).optional(),
  /** The container image of its agent. */
  image: z.string().min(1).max(300).optional(),
  /** The id of the profile of its coding agent. The others use the first profile. */
  profile: z.string().min(1).max(32).optional(),
  tags: withoutEffect,
  defaults: z
    .strictObject({
      capabilities: z.array(Capability).max(64).optional(),
      expertise: z.array(z.string().max(200)).max(64).optional(),
      models: withoutEffect,
      max_tasks: withoutEffect,
    })
    .optional(),
});
export type Role = z.infer<typeof Role>;

const RolesFile = z.strictObject({ roles: z.array(Role).max(200).nullish() });

export interface RolesRead {
  readonly roles: readonly Role[];
  /** Each names file, line and cure. The file must not be used then. */
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
}

/**
 * Reads one file with roles of councils.
 *
 * @param known the roles that have a seat, and the profiles. Any other name gets a warning
 */
export function readRoleFile(
  source: string,
  fileName: string,
  known: { readonly roles?: readonly string[]; readonly profiles?: readonly string[] } = {},
): RolesRead {
  const { value, problems, locate } = readYaml(source, RolesFile);
  const roles = value?.roles ?? [];
  const warnings = roles.flatMap(({ id, profile }, index) => {
    const at = (key: string, message: string) =>
      problemText(locate({ path: ['roles', index, key], message }), fileName);
    const isSecond = roles.findIndex((role) => role.id === id) < index;
    return [
      ...(known.roles?.includes(id) === false
        ? [at('id', `no council has a seat for ${id}. ${roleCure(id, known.roles)}`)]
        : []),
      ...(isSecond ? [at('id', `${id} is there twice, and the later fields hold. Join both entries`)] : []),
      ...(profile !== undefined && known.profiles?.includes(profile) === false
        ? [
            at(
              'profile',
              `there is no profile ${profile}. ${cure(nearestName(profile, known.profiles), known.profiles)}`,
            ),
          ]
        : []),
    ];
  });
  return { roles, problems: problems.map((problem) => problemText(problem, fileName)), warnings };
}

/** People write `security-lead` for `sec-lead`, which is many edits away. */
function roleCure(id: string, ids: readonly string[]): string {
  const [first = ''] = id.split(/[-_]/);
  const sameStart = ids.find((known) => {
    const [word = ''] = known.split('-');
    return first.startsWith(word) || (first.length > 2 && word.startsWith(first));
  });
  return cure(sameStart ?? nearestName(id, ids), ids);
}

function cure(nearest: string | undefined, known: readonly string[]): string {
  return nearest === undefined ? `Known are: ${known.join(', ') || 'none'}` : `Did you mean ${nearest}?`;
}
