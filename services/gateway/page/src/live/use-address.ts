import { useEffect, useMemo, useState } from 'preact/hooks';
import { type Address, formatAddress, parseAddress } from './address.ts';

/** Returns the address, and renders the component again when it changes. */
export function useAddress(): Address {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const onChange = () => setHash(location.hash);
    onChange();
    addEventListener('hashchange', onChange);
    return () => removeEventListener('hashchange', onChange);
  }, []);
  return useMemo(() => parseAddress(hash), [hash]);
}

/** Changes the address without a new entry in the browser's history. */
export function replaceAddress(hash: string): void {
  if (hash === location.hash) return;
  history.replaceState(null, '', hash);
  dispatchEvent(new HashChangeEvent('hashchange'));
}

/** Changes filters behind the `?` of the address. An empty value removes its filter. */
export function setFilters(filters: Readonly<Record<string, string | undefined>>): void {
  const address = parseAddress(location.hash);
  for (const [name, value] of Object.entries(filters)) {
    if (value) address.query.set(name, value);
    else address.query.delete(name);
  }
  replaceAddress(formatAddress(address));
}
