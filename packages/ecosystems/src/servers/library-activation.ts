import { sharedLibraries } from './system-packages.ts';

/**
 * Returns shell lines that export the variables with which compilers, pkg-config and the loader find these packages in `$CONDA_PREFIX`. They
 * are empty unless a package is a known library. The loader's path counts for all programs of the machine, so it gets a folder with only these
 * libraries and those that they load.
 */
export function libraryActivation(packages: readonly string[]): string {
  const files = sharedLibraries(packages).map((name) => `"$_lib"/lib${name}*.so* "$_lib"/mod_${name}.so*`);
  if (files.length === 0) return '';
  return String.raw`_lib=$CONDA_PREFIX/lib _loaded=$CONDA_PREFIX/whoosh-lib
_prepend() { _old=$(printenv "$1") && _old=:$_old; export "$1=$2$_old"; }
mkdir -p "$_loaded"
for _each in ${files.join(' ')}; do
  [ ! -f "$_each" ] || { basename "$_each"; ldd "$_each" 2>/dev/null; }
done | while read -r _name _rest; do [ ! -f "$_lib/$_name" ] || ln -sf "../lib/$_name" "$_loaded/"; done
_prepend C_INCLUDE_PATH "$CONDA_PREFIX/include"
_prepend CPLUS_INCLUDE_PATH "$CONDA_PREFIX/include"
_prepend CMAKE_PREFIX_PATH "$CONDA_PREFIX"
_prepend PKG_CONFIG_PATH "$_lib/pkgconfig:$CONDA_PREFIX/share/pkgconfig"
_prepend LIBRARY_PATH "$_lib"
_prepend LD_RUN_PATH "$_lib"
_prepend LD_LIBRARY_PATH "$_loaded"
# This OpenSSL would not trust the certificates of the machine.
for _each in /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/cert.pem; do
  if [ -z "$SSL_CERT_FILE" ] && [ -f "$_each" ] && ls "$_loaded" | grep -q libcrypto; then export SSL_CERT_FILE="$_each"; fi
done`;
}
