import { type VariableContext, type Variables } from '../ecosystem.ts';

/** The defaults of Go. An empty value would count as none. */
const CGO_FLAGS = { CFLAGS: '-O2 -g', CXXFLAGS: '-O2 -g', LDFLAGS: '-O2 -g', CPPFLAGS: ' ' };

export function goVariables({ home, fixedHome, variables, activated, locate }: VariableContext): Variables {
  const derived: Record<string, string> = {};
  // Go compiles a package again when it is in another folder.
  if (variables['GOPATH'] === `${home}/go` && fixedHome !== home)
    derived['GOMODCACHE'] = variables['GOMODCACHE'] ?? `${fixedHome}/go/pkg/mod`;
  // With these tags, `net` and `os/user` are pure Go. So only real cgo and the race detector install the compiler.
  if (locate('go') !== undefined && locate('cc') === undefined)
    derived['GOFLAGS'] = `-tags=netgo,osusergo ${variables['GOFLAGS'] ?? ''}`.trimEnd();
  // The Go of conda-forge falls back on LDFLAGS and the like, in which many Makefiles keep the options of Go's own linker.
  for (const [name, usual] of 'GOROOT' in activated ? Object.entries(CGO_FLAGS) : [])
    derived[`CGO_${name}`] = variables[`CGO_${name}`] ?? activated[name] ?? usual;
  return derived;
}
