/** The packages of conda-forge that stand for those of Debian and Ubuntu. */
import { anyVersion, type ToolNeed } from '../ecosystems/common/tool-needs.ts';
import { C_COMPILER, CXX_COMPILER } from '../ecosystems/native/native.ts';

/** The packages of conda-forge, the module of pkg-config or a header, the shared library, and a pattern for Debian's names. */
const LIBRARIES: readonly (readonly [specs: string, module: string, library: string, names: string])[] = [
  ['libpq', 'libpq', 'pq', String.raw`libpq|postgresql\d*-dev`],
  [
    'mysql-devel',
    'mysqlclient',
    'mysqlclient',
    '(default-)?libmysqlclient|libmariadb-dev-compat|mariadb-dev',
  ],
  ['mariadb-connector-c', 'libmariadb', 'mariadb', 'libmariadb(client)?'],
  ['libsqlite', 'sqlite3', 'sqlite3', 'libsqlite'],
  ['libspatialite', 'spatialite', 'spatialite', 'libspatialite|libsqlite3-mod-spatialite'],
  ['unixodbc', 'sql.h', 'odbc', 'unixodbc'],
  ['freetds', 'sybdb.h', 'sybdb', 'freetds'],
  ['openssl', 'openssl', 'ssl', 'libssl'],
  ['libcurl', 'libcurl', 'curl', 'libcurl(4-openssl|4-gnutls)?'],
  ['libffi', 'libffi', 'ffi', 'libffi'],
  ['libsodium', 'libsodium', 'sodium', 'libsodium'],
  ['krb5', 'krb5.h', 'krb5', 'libkrb'],
  ['openldap', 'ldap.h', 'ldap', 'libldap'],
  ['cyrus-sasl', 'sasl/sasl.h', 'sasl2', 'libsasl'],
  ['libxml2-devel zlib', 'libxml-2.0', 'xml2', 'libxml'],
  ['libxslt', 'libxslt', 'xslt', 'libxslt'],
  ['libxmlsec1', 'xmlsec1', 'xmlsec1', 'libxmlsec(1-openssl)?'],
  ['expat', 'expat', 'expat', 'libexpat'],
  ['yaml', 'yaml.h', 'yaml', 'libyaml'],
  ['zlib', 'zlib.h', 'z', 'zlib1g|libz'],
  ['bzip2', 'bzlib.h', 'bz2', 'libbz'],
  ['xz', 'lzma.h', 'lzma', 'liblzma'],
  ['zstd', 'zstd.h', 'zstd', 'libzstd'],
  ['lz4-c', 'lz4.h', 'lz4', 'liblz'],
  ['snappy', 'snappy-c.h', 'snappy', 'libsnappy'],
  ['libzip', 'zip.h', 'zip', 'libzip'],
  ['libarchive', 'archive.h', 'archive', 'libarchive'],
  ['libmagic', 'magic.h', 'magic', 'libmagic'],
  ['libjpeg-turbo', 'libjpeg', 'jpeg', 'libjpeg(62)?(-turbo)?'],
  ['libpng zlib', 'libpng', 'png16', 'libpng'],
  ['libtiff', 'tiff.h', 'tiff', 'libtiff'],
  ['libwebp', 'libwebp', 'webp', 'libwebp'],
  ['giflib', 'gif_lib.h', 'gif', 'libgif'],
  ['freetype zlib', 'freetype2', 'freetype', 'libfreetype'],
  ['cairo zlib expat xorg-xorgproto', 'cairo', 'cairo', 'libcairo'],
  ['pango', 'pango', 'pango', 'libpango(cairo|ft2)?'],
  ['libvips', 'vips', 'vips', 'libvips'],
  ['zbar', 'zbar.h', 'zbar', 'libzbar'],
  ['libsndfile', 'sndfile.h', 'sndfile', 'libsndfile'],
  ['libgdal-core', 'gdal', 'gdal', 'libgdal|gdal-bin'],
  ['geos', 'geos_c.h', 'geos_c', 'libgeos'],
  ['proj', 'proj.h', 'proj', 'libproj|proj-bin'],
  ['icu', 'icu-uc', 'icuuc', 'libicu'],
  ['gmp', 'gmp.h', 'gmp', 'libgmp'],
  ['pcre2', 'libpcre2-8', 'pcre2', 'libpcre2'],
  ['readline', 'readline', 'readline', 'libreadline'],
  ['ncurses', 'curses.h', 'ncursesw', 'libncursesw?'],
  ['libuv', 'uv.h', 'uv', 'libuv'],
  ['libevent', 'event.h', 'event', 'libevent'],
  ['zeromq', 'zmq.h', 'zmq', 'libzmq'],
  ['librdkafka', 'librdkafka/rdkafka.h', 'rdkafka', 'librdkafka'],
  ['libgit2', 'git2.h', 'git2', 'libgit2'],
];

/** The package of conda-forge, one of its programs, and a pattern for Debian's names. Both default to the package. */
const PROGRAMS: readonly (readonly [spec: string, program?: string, names?: string])[] = [
  ...'make cmake autoconf automake bison flex swig clang curl wget jq zip unzip rsync git-lfs ffmpeg pandoc shellcheck qpdf file openssl zstd bzip2'
    .split(' ')
    .map((name) => [name] as const),
  ['pkg-config', 'pkg-config', 'pkg-config|pkgconf'],
  ['libtool', 'libtoolize'],
  ['binutils', 'objdump'],
  ['ninja', 'ninja', 'ninja-build'],
  ['gettext', 'msgfmt', 'gettext(-base)?'],
  ['graphviz', 'dot'],
  ['ghostscript', 'gs'],
  ['imagemagick', 'convert'],
  ['poppler', 'pdftotext', 'poppler-utils'],
  ['tesseract', 'tesseract', 'tesseract-ocr(-[a-z]{3})?'],
  ['libprotobuf', 'protoc', 'protobuf-compiler'],
  ['ripgrep', 'rg'],
  ['gnupg', 'gpg', 'gnupg2?|gpg'],
  ['xz', 'xz', 'xz-utils'],
  ['sqlite', 'sqlite3', 'sqlite3'],
  ['postgresql', 'psql', String.raw`postgresql-client(-\d+)?`],
  ['mysql-client', 'mysql', '(default-)?mysql-client|mariadb-client'],
  ['redis-server', 'redis-cli', 'redis-tools'],
];

/** Every machine of WHOOSH has these, or they come with the language, or they only serve apt. */
const NOT_NEEDED =
  /^(?:git|bash|tar|gzip|coreutils|ca-certificates|tzdata|sudo|apt-(?:utils|transport-https)|software-properties-common|lsb-release|(?:lib)?python3[\d.]*-(?:dev|venv|pip|setuptools|wheel))$/;

const program = (spec: string, name = spec): ToolNeed => ({ spec, probe: `command -v ${name}` });

/** Returns undefined for an unknown package, and an empty list for one that needs nothing. */
export function systemPackage(debianName: string): readonly ToolNeed[] | undefined {
  const name = debianName.replace(/[=:].*/s, '');
  const matches = (pattern: string) => new RegExp(`^(?:${pattern})$`).test(name);
  if (NOT_NEEDED.test(name)) return [];
  if (matches('gcc|(?:libc6?|musl)-dev')) return [anyVersion(C_COMPILER)];
  if (name === 'g++') return [anyVersion(CXX_COMPILER)];
  if (matches('build-(?:essential|base)'))
    return [anyVersion(C_COMPILER), anyVersion(CXX_COMPILER), program('make')];
  const found = PROGRAMS.find(([spec, , names = spec]) => matches(names));
  if (found !== undefined) return [program(found[0], found[1])];
  const row = LIBRARIES.find(([, , , names]) => matches(String.raw`(?:${names})[\d.-]*(?:t64|-dev)?`));
  if (row === undefined) return undefined;
  const [specs, module, library] = row;
  const needs = (probe: string) => specs.split(' ').map((spec) => ({ spec, probe }));
  if (!name.includes('-dev')) return needs(`/sbin/ldconfig -p | grep -q 'lib${library}[.-]'`);
  return [
    ...needs(
      module.endsWith('.h')
        ? `echo '#include <${module}>' | cc -E - >/dev/null`
        : `pkg-config --exists ${module}`,
    ),
    anyVersion(C_COMPILER),
    program('pkg-config'),
  ];
}

/** Returns the shared libraries of these packages of conda-forge, such as `pq` for `libpq`. */
export function sharedLibraries(packages: readonly string[]): string[] {
  return LIBRARIES.filter(([specs]) => packages.includes(specs.replace(/ .*/, ''))).map(
    ([, , library]) => library,
  );
}

/** The machines of CI have these programs, so no workflow installs them. A script may need one only under a condition. */
export function usualProgram(name: string): (ToolNeed & { readonly isOptional: true }) | undefined {
  const spec = /^(?:curl|wget|zip|unzip|rsync|file|openssl|zstd|bzip2|xz|sqlite(?=3$))(?=3?$)/.exec(
    name,
  )?.[0];
  return spec === undefined ? undefined : { ...program(spec, name), isOptional: true };
}

const PORT_PROBE =
  '[[ $* =~ (^|\\ )-[a-z]*z ]] || exit 127; set -- $(echo " $*" | sed -E "s/ -[a-z]*w ?[0-9]+| -[a-z46]+//g"); : 2>/dev/null <"/dev/tcp/$1/$2"';

/** Scripts wait for a port with `nc -z`, and for ever where netcat is missing. So this line writes that one function. */
export const PROVIDE_PORT_PROBE = String.raw`{ command -v nc >/dev/null || { mkdir -p ~/.local/bin && printf '%s\n' '#!/usr/bin/env bash' '${PORT_PROBE}' > ~/.local/bin/nc && chmod +x ~/.local/bin/nc; }; }`;
