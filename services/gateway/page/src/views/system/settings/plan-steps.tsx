import type { planChoices } from '@whoosh/contracts';
import { describeRepair, groupLeftOut, REPAIRS_TITLE, stepSections } from '@whoosh/contracts/plan-words';
import { inline } from '../../../live/markdown.ts';

/** Shows each step of an environment plan with its file, and what is repaired and left out. */
export function PlanSteps({ plan, isOpen }: { plan: planChoices.PlanView; isOpen: boolean }) {
  return (
    <div class="plan-sources">
      <p>{inline(plan.summary)}</p>
      {plan.repairs?.map((repair, index) => (
        <p key={index}>
          {REPAIRS_TITLE}: {inline(describeRepair(repair))} <small>{repair.file}</small>
        </p>
      ))}
      {stepSections(plan).map(({ title, steps }) => (
        <details key={title} open={isOpen}>
          <summary>{title}</summary>
          <ul>
            {steps.map(({ stage, text, file }, index) => (
              <li key={index} class="plan-source">
                <span>{stage}</span> <code>{text}</code> <small>{file}</small>
              </li>
            ))}
          </ul>
        </details>
      ))}
      {plan.left_out.length > 0 && (
        <details open={isOpen}>
          <summary>Left out</summary>
          <ul>
            {groupLeftOut(plan.left_out).map(({ because, file, texts }) => (
              <li key={because + file} class="plan-source left-out">
                <span>Because {inline(because)}</span> <code>{texts.join('\n')}</code> <small>{file}</small>
              </li>
            ))}
          </ul>
        </details>
      )}
    </div>
  );
}
