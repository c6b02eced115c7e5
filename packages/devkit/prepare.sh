#!/bin/sh
# The `prepare` script of the repository: compiles WHOOSH into dist/ when npm installs it from a git address.
set -eu

# npm also runs this script after `npm ci` and for `npx whoosh`. Only before it packs a folder, this variable names the folder.
[ "${npm_package_resolved:-}" -ef . ] || exit 0

# With --global, npm passes that option on to the installation of the build tools. Instead of installing them, that one replaces the target
# folder with a link to this temporary clone. The package would be deleted together with the clone.
target="${npm_config_global_prefix:-}/lib/node_modules/whoosh"
case $PWD in
  */_cacache/tmp/git-clone*) if [ -L "$target" ] && [ "$target" -ef . ]; then rm "$target" && mkdir "$target"; fi ;;
esac
unset npm_config_global npm_config_location

exec sh packages/devkit/with-packages.sh node packages/devkit/src/compile.ts
