import type { ComponentChildren } from 'preact';
import { Icon } from '../../parts/icon.tsx';

/** Stays text unless the address is one of the web. */
export function GiteaLink({
  url,
  children,
}: {
  url: string | null | undefined;
  children: ComponentChildren;
}) {
  if (!url || !/^https?:\/\//.test(url)) return <span>{children}</span>;
  return (
    <a href={url} rel="noreferrer noopener" target="_blank">
      {children}
      <Icon name="external" />
    </a>
  );
}
