import { type Service } from '../../shared/service.ts';
import { type PartNeeds, type Parts } from '../parts.ts';

export function wireFinish(_service: Service, _needs: PartNeeds): Pick<Parts, 'findTarget' | 'finish'> {
  return {
    async findTarget({ remote }, { baseBranch: branch }) {
      const commit = await remote.branches.findCommit(branch);
      if (commit === undefined) throw new Error(`The branch ${branch} does not exist.`);
      return { needs: [], branch, commit, isProjectBranch: false };
    },
    finish: async (_context, { criteria: { criteria } }) => ({
      needs: [],
      state: 'early',
      criteria,
      open: [],
      awaitsJudgement: false,
      result: null,
    }),
  };
}
