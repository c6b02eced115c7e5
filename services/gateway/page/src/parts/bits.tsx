import type { ComponentChildren } from 'preact';
import { ago } from '../live/format.ts';
import type { LiveData, Part } from '../live/live-data.ts';
import { useNow, useObservable } from '../live/observable.ts';
import { Icon } from './icon.tsx';

export function Ago({ at }: { at: string | null | undefined }) {
  const now = useNow();
  return <time dateTime={at ?? undefined}>{ago(at, now)}</time>;
}

/** An empty list. The text says how the first entry appears. */
export function Empty({ title, children }: { title: string; children: ComponentChildren }) {
  return (
    <div class="empty">
      <h2>{title}</h2>
      <p>{children}</p>
    </div>
  );
}

interface EmptyListProps {
  readonly live: LiveData;
  readonly part: Part;
  readonly title: string;
  readonly children: ComponentChildren;
}

/** A list without entries: it is not loaded yet, could not be loaded, or is really empty. */
export function EmptyList({ live, part, title, children }: EmptyListProps) {
  const loaded = useObservable(live.loaded);
  const connection = useObservable(live.connection);
  const limitedUntilMs = useObservable(live.api.limitedUntilMs);
  const error =
    useObservable(live.errors).get(part) ??
    (limitedUntilMs > Date.now() ? 'Too many requests.' : undefined) ??
    (connection === 'lost' ? 'The connection to WHOOSH is lost.' : undefined);
  if (error !== undefined || !loaded.has(part)) return <Unloaded what={part} error={error} />;
  return <Empty title={title}>{children}</Empty>;
}

/** Says that a list may be out of date, because its last update failed. */
export function LoadError({ live, part }: { live: LiveData; part: Part }) {
  const error = useObservable(live.errors).get(part);
  if (error === undefined) return null;
  return (
    <p class="reason" role="alert">
      Cannot update {part}: {error} The list may be out of date.
    </p>
  );
}

/** Says why a request has failed. Without an error, it shows nothing. */
export function ErrorAlert({ error }: { error: string | undefined }) {
  if (!error) return null;
  return (
    <p class="refused" role="alert">
      {error}
    </p>
  );
}

/** A bar for a value from 0 to 1. Screen readers get the label. */
export function Meter({ share, label }: { share: number; label: string }) {
  return (
    <span class="meter" role="img" aria-label={label} title={label}>
      <span style={{ inlineSize: `${Math.round(Math.min(1, Math.max(0, share)) * 100)}%` }} />
    </span>
  );
}

/** In place of something that is not loaded yet, or could not be loaded. */
export function Unloaded({ what, error }: { what: string; error: string | undefined }) {
  if (error === undefined)
    return (
      <p class="empty" aria-busy="true">
        Loading {what} …
      </p>
    );
  return (
    <Empty title={`Cannot load ${what}`}>
      <span role="alert">{error}</span> The page tries again automatically.
    </Empty>
  );
}

/** Opens in a new tab. An address that is not HTTP stays text, because other programs supply it. */
export function ExternalLink({ href, children }: { href: string | null; children: ComponentChildren }) {
  if (href === null || !/^https?:/.test(href)) return <span>{children}</span>;
  return (
    <a href={href} target="_blank" rel="noreferrer noopener">
      {children}
    </a>
  );
}

interface LinkButtonProps {
  /** An address of this page, or one of another server. */
  readonly href: string;
  readonly isPrimary?: boolean;
  readonly children: ComponentChildren;
}

export function LinkButton({ href, isPrimary, children }: LinkButtonProps) {
  const isExternal = /^https?:/.test(href);
  if (!isExternal && !href.startsWith('#')) return null;
  return (
    <a
      class={isPrimary ? 'button primary' : 'button'}
      href={href}
      {...(isExternal && { target: '_blank', rel: 'noreferrer noopener' })}
    >
      <span>{children}</span>
      {isExternal && <Icon name="external" />}
    </a>
  );
}
