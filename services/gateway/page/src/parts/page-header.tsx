import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import { Observable } from '../live/observable.ts';

/** The frame puts it into the title of the browser tab. */
export const pageTitle = new Observable('');

interface PageHeaderProps {
  readonly title: string;
  /** The list that this page belongs to. */
  readonly parent?: { readonly name: string; readonly href: string };
  /** A line below the title. */
  readonly facts?: ComponentChildren;
  /** Buttons or filters beside the title. */
  readonly children?: ComponentChildren;
}

/** Begins each page. It has the only `h1`. */
export function PageHeader({ title, parent, facts, children }: PageHeaderProps) {
  useEffect(() => {
    pageTitle.set(title);
    return () => pageTitle.update((shown) => (shown === title ? '' : shown));
  }, [title]);
  return (
    <header class="page-header">
      {parent && (
        <a class="parent" href={parent.href}>
          <span aria-hidden="true">‹ </span>
          {parent.name}
        </a>
      )}
      <div class="page-title">
        <h1>{title}</h1>
        {facts && <div class="page-facts">{facts}</div>}
      </div>
      {children && <div class="page-actions">{children}</div>}
    </header>
  );
}
