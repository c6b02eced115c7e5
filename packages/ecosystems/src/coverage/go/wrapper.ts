import { shellWord } from '@whoosh/stdx';
import { wrapperScript } from '../shell.ts';

/**
 * Stands for `go`. GOFLAGS cannot do its job: it would also instrument what `go build` makes, and each `go test` would replace the profile of
 * the one before. Beside the profiles, it leaves these signs in `data/`:
 *
 * - `narrow`: the command measures coverage itself, and counts only the tests of each package. That stays, because it can have a threshold.
 * - `blind`: code has run, or was built to run, without a profile.
 *
 * @param isUnread whether nothing reads the command's own numbers, so that it can measure other packages
 */
export function goWrapper(folder: string, packages: readonly string[], isUnread: boolean): string {
  const body = String.raw`data=${shellWord(`${folder}/data`)} packages=${shellWord(`-coverpkg=${packages.join(',')}`)}
case $1 in
  -C) cd "$2" || exit; shift 2 ;;
esac
case "$1 $2" in
  'test '*) ;;
  # Go puts its own folder first on the PATH of a program that it starts.
  'tool gotestsum') tool=$(go tool -n gotestsum) && [ -x "$tool" ] && shift 2 && PATH=$own:$PATH exec "$tool" "$@"; exec go "$@" ;;
  'run '*gotestsum*) shift; exec go run -exec "env 'PATH=$own:$PATH'" "$@" ;;
  *) case "$*" in
       build*' -o '*) : >"$data/blind" ;;
       build*...* | *@*) ;;
       build* | install* | run*) : >"$data/blind" ;;
     esac
     exec go "$@" ;;
esac
shift
# For a package without tests, a downloaded toolchain asks the go of the PATH for covdata, and an older one has none for it.
root=$(go env GOROOT 2>/dev/null)
case $root in */toolchain@*) PATH=$root/bin:$PATH ;; esac
profile= covers= chooses= previous=
for word in $GOFLAGS "$@"; do
  case $previous in -coverprofile | --coverprofile) profile=$word ;; esac
  case $word in
    -args) break ;;
    -c | -C | -C=* | -fuzz* | -outputdir*) : >"$data/blind"; exec go test "$@" ;;
    -list*) exec go test "$@" ;;
    -coverprofile=* | --coverprofile=*) covers=1 profile=${'$'}{word#*=} ;;
    -coverpkg* | --coverpkg*) covers=1 chooses=1 ;;
    -cover* | --cover*) covers=1 ;;
  esac
  previous=$word
done
if [ -z "$covers" ] || ${isUnread}; then set -- "$packages" "$@"; elif [ -z "$chooses" ]; then : >"$data/narrow"; fi
[ -n "$profile" ] || exec go test "-coverprofile=$data/$$.out" "$@"
: >"$data/$$.out"
go test "$@"
status=$?
[ ! -f "$profile" ] || [ "$profile" -ot "$data/$$.out" ] || cp "$profile" "$data/$$.out" 2>/dev/null
exit $status`;
  return wrapperScript(`${folder}/bin`, body);
}
